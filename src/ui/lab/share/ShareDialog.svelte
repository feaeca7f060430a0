<!-- Shares the run at the shown moment as a link, a text, a file or a frame for a web page, and opens shared runs. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { errorMessage } from '../../../core/base/errors.ts';
  import FileButton from '../../design/FileButton.svelte';
  import { saveFile } from '../../util/saveFile.ts';
  import { sizeText } from '../../util/sizeText.ts';
  import type { Disks } from '../../../lab/labWorld.ts';
  import {
    contentOfRunFile,
    LONGEST_LINK_LENGTH,
    runAsFile,
    runAsLink,
    type RunContent,
  } from './runSharing.ts';

  interface Props {
    /** The run's text, with the shown moment. */
    text: Promise<string>;
    /** The data that the run's servers began with, if any. */
    disks: Disks | undefined;
    /** The address of the lab without its fragment. */
    page: string;
    /** Called with a run that the user wants to open. */
    onopen: (content: RunContent) => void;
    onclose: () => void;
  }

  const { text, disks, page, onopen, onclose }: Props = $props();

  let dialog: HTMLDialogElement;
  let told = $state('');
  let pasted = $state('');

  const link = $derived(text.then((written) => runAsLink(written, page)));
  const frame = (address: string): string =>
    `<iframe src="${address}&embed" width="720" height="480" title="A ZooKeeper ensemble"></iframe>`;

  async function copy(what: string, content: string): Promise<void> {
    try {
      await navigator.clipboard.writeText(content);
      told = `${what} copied.`;
    } catch (error) {
      told = `The browser did not allow copying (${String(error)}). Select the text and press Ctrl+C.`;
    }
  }

  async function openFile(files: readonly File[]): Promise<void> {
    const [file] = files;
    if (file === undefined) return;
    try {
      onopen(await contentOfRunFile(file));
    } catch (error) {
      told = errorMessage(error);
    }
  }

  function save(written: string): void {
    if (disks === undefined) saveFile('run.txt', new Blob([written]));
    else saveFile('run.zip', runAsFile({ text: written, disks }));
  }

  onMount(() => dialog.showModal());
</script>

<dialog bind:this={dialog} aria-labelledby="share-run" {onclose}>
  <!-- Takes the focus, since the text field below would open a phone's keyboard over the link. -->
  <h2 id="share-run" tabindex="-1">Share this moment</h2>
  {#await Promise.all([text, link])}
    <p role="status">Writing the run …</p>
  {:then [written, address]}
    <p class="muted">
      Others see the same servers at the same moment, and can go on from there in their own way.
    </p>
    {#if disks !== undefined}
      <p data-testid="has-data">
        The servers of this run began with data, which no link has room for. Send it as a file.
      </p>
    {:else if address.length <= LONGEST_LINK_LENGTH}
      <div class="row link">
        <input
          readonly
          value={address}
          aria-label="Link to this run"
          data-testid="run-link"
          onfocus={({ currentTarget }) => currentTarget.select()}
        />
        <button class="primary" onclick={() => copy('Link', address)}>Copy link</button>
      </div>
    {:else}
      <p data-testid="too-long">
        This run’s link is {sizeText(address.length)} long, and chats cut such links. Send it as a file
        instead.
      </p>
    {/if}
    <div class="row">
      <button onclick={() => save(written)} data-testid="save-run">Save as file</button>
      {#if disks === undefined}
        <button onclick={() => copy('Text', written)}>Copy as text</button>
        {#if address.length <= LONGEST_LINK_LENGTH}
          <button onclick={() => copy('Frame', frame(address))}>Copy for a web page</button>
        {/if}
      {/if}
    </div>
    <details>
      <summary>The run as text</summary>
      <pre data-testid="run-text">{written}</pre>
    </details>
  {:catch error}
    <p role="alert">This run could not be written: {String(error)}</p>
  {/await}
  <p role="status" class="muted">{told}</p>
  <h3>Open another run</h3>
  <textarea
    bind:value={pasted}
    rows="3"
    aria-label="A run as text"
    placeholder="Paste a run here"
    data-testid="paste-run"></textarea>
  <div class="row">
    <button
      disabled={pasted.trim() === ''}
      onclick={() => onopen({ text: pasted })}
      data-testid="open-pasted"
    >
      Open
    </button>
    <FileButton label="Open a file …" accept=".txt,.zip" testid="run-file" onchoose={openFile} />
  </div>
  <form method="dialog"><button>Close</button></form>
</dialog>

<style>
  dialog {
    gap: var(--space-3);
    width: min(44rem, 94vw);
  }

  dialog[open] {
    display: grid;
  }

  h2 {
    outline: 0;
  }

  .link {
    flex-wrap: nowrap;
  }

  input,
  textarea {
    flex: 1;
    width: 100%;
    min-width: 0;
  }

  pre {
    max-height: 12rem;
    overflow: auto;
    font-size: var(--text-sm);
  }

  h3 {
    font-size: var(--text-md);
  }
</style>
