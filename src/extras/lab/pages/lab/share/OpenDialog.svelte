<!-- Opens a recent run, a run file, or a run pasted as text. -->
<script lang="ts">
  import { formatCount } from '../../../../../core/base/formatCount.ts';
  import { untrack } from 'svelte';
  import type { SharedRun } from '../../../sharedRun.ts';
  import { errorMessage } from '../../../../../core/base/errors.ts';
  import Dialog from '../../../../../ui/base/design/Dialog.svelte';
  import ErrorText from '../../../../../ui/base/design/ErrorText.svelte';
  import FileButton from '../../../../../ui/base/design/FileButton.svelte';
  import { dateAndTime } from '../../../../../ui/base/util/timeText.ts';
  import type { LabSession } from '../labSession.svelte.ts';
  import type { SavedRun } from '../saved/savedRun.ts';
  import { runFromFile, runFromText } from './runSharing.ts';

  interface Props {
    session: LabSession;
    onclose: () => void;
  }

  const { session, onclose }: Props = $props();

  const PREVIEW_COUNT = 3;
  const EXAMPLE = 'tabkeeper run 1\nensemble 3\n@0 start 1 2 3\n@500 crash 3';

  const recent = untrack(() => session.listRecent());
  let pasted = $state('');
  let error: string | null = $state(null);

  /** The dialog stays open for an invalid run, so that its text can be corrected. */
  async function open(reading: Promise<SharedRun>): Promise<void> {
    error = null;
    try {
      await reading;
    } catch (cause) {
      error = errorMessage(cause);
      return;
    }
    void session.openShared(reading);
    onclose();
  }

  function restore(saved: SavedRun): void {
    void session.restore(saved);
    onclose();
  }
</script>

<Dialog title="Open a run" {onclose} isSticky={pasted !== ''}>
  <section class="field">
    <h3>Recent runs</h3>
    {#each recent as saved (saved)}
      {const { setup, commands } = $derived(saved.run)}
      {const latest = $derived(commands.slice(-PREVIEW_COUNT).map(({ command }) => command))}
      <button class="pick" onclick={() => restore(saved)} data-testid="recent-run">
        <span class="row">
          <span class="grow">
            {formatCount(setup.participantCount + setup.observerCount, 'server')},
            {formatCount(commands.length, 'command')}
          </span>
          <span class="muted small">{dateAndTime(saved.savedAtMs)}</span>
        </span>
        <span class="mono muted truncate" translate="no">{latest.join(' · ')}</span>
      </button>
    {:else}
      <p class="muted">Your earlier runs will appear here.</p>
    {/each}
  </section>
  <div>
    <FileButton
      label="Choose a file…"
      accept=".txt,.zip"
      testid="run-file"
      onchoose={([file]) => file && open(runFromFile(file))}
    />
  </div>
  <label class="field">
    <strong>Or paste a run</strong>
    <textarea
      bind:value={pasted}
      class="mono"
      rows="4"
      spellcheck="false"
      placeholder={EXAMPLE}
      data-testid="paste-run"
    ></textarea>
  </label>
  {#if error !== null}<ErrorText>{error}</ErrorText>{/if}
  {#snippet footer()}
    <button
      class="primary"
      disabled={pasted.trim() === ''}
      onclick={() => open(runFromText(pasted))}
      data-testid="open-pasted"
    >
      Open
    </button>
  {/snippet}
</Dialog>
