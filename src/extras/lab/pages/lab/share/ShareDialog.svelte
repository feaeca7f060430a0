<!-- Shares the run at the moment shown: as a link, an iframe, text or a file. -->
<script lang="ts">
  import Code from '@lucide/svelte/icons/code';
  import Copy from '@lucide/svelte/icons/copy';
  import Download from '@lucide/svelte/icons/download';
  import { untrack } from 'svelte';
  import { errorMessage } from '../../../../../core/base/errors.ts';
  import { writeRunFile } from '../../../../../inspect/runs/runFile.ts';
  import Dialog from '../../../../../ui/base/design/Dialog.svelte';
  import ErrorText from '../../../../../ui/base/design/ErrorText.svelte';
  import Notice from '../../../../../ui/base/design/Notice.svelte';
  import { copyText } from '../../../../../ui/base/util/copyText.ts';
  import { saveFile } from '../../../../../ui/base/util/saveFile.ts';
  import type { LabState } from '../labState.svelte.ts';
  import { LONGEST_LINK_LENGTH, runAsLink, runAsText } from './runSharing.ts';

  interface Props {
    lab: LabState;
    onclose: () => void;
  }

  const { lab, onclose }: Props = $props();

  const { run, position } = untrack(() => ({ run: lab.run, position: lab.position }));
  const { disks } = run;
  const sharing = runAsText(run, position).then(async (text) => ({
    text,
    link: await runAsLink(text, location.href.replace(/#.*/, '')),
  }));
  let status = $state('');

  const embedCode = (link: string): string =>
    `<iframe src="${link}&embed" width="720" height="480" title="A ZooKeeper ensemble"></iframe>`;

  async function copy(content: string, confirmation: string): Promise<void> {
    try {
      await copyText(content);
      status = confirmation;
    } catch (error) {
      status = `Copying failed (${errorMessage(error)}). Select the text and copy it by hand.`;
    }
  }

  function download(text: string): void {
    if (disks === undefined) saveFile('run.txt', new Blob([text]));
    else {
      const chunks = [...writeRunFile({ text, disks })];
      saveFile('run.zip', new Blob(chunks, { type: 'application/zip' }));
    }
  }
</script>

<Dialog title="Share this moment" {onclose}>
  <p class="muted">Others see this run paused at this moment, and can continue it.</p>
  {#await sharing}
    <p role="status">Preparing the run…</p>
  {:then { text, link }}
    {const hasLink = $derived(disks === undefined && link.length <= LONGEST_LINK_LENGTH)}
    {#if hasLink}
      <div class="row">
        <input
          class="grow mono"
          readonly
          value={link}
          aria-label="Link to this run"
          data-testid="run-link"
          onfocus={({ currentTarget }) => currentTarget.select()}
        />
        <button class="primary" onclick={() => copy(link, 'Link copied.')}>Copy link</button>
      </div>
    {:else if disks === undefined}
      <Notice data-testid="too-long">This run is too long for a link. Send it as a file.</Notice>
    {:else}
      <Notice data-testid="has-data">
        This run starts from imported data, which does not fit in a link. Send it as a file.
      </Notice>
    {/if}
    <div class="row">
      <button class={{ primary: !hasLink }} onclick={() => download(text)} data-testid="save-run">
        <Download />Download
      </button>
      {#if disks === undefined}
        <button onclick={() => copy(text, 'Text copied.')}><Copy />Copy as text</button>
      {/if}
      {#if hasLink}
        <button onclick={() => copy(embedCode(link), 'Embed code copied.')}>
          <Code />Copy embed code
        </button>
      {/if}
      <span role="status" class="muted small">{status}</span>
    </div>
    <details>
      <summary>The run as text</summary>
      <textarea
        class="mono"
        readonly
        rows="8"
        value={text}
        aria-label="The run as text"
        data-testid="run-text"
      ></textarea>
    </details>
  {:catch error}
    <ErrorText>The run cannot be shared. {errorMessage(error)}</ErrorText>
  {/await}
</Dialog>

<style>
  textarea {
    margin-top: var(--space-2);
  }
</style>
