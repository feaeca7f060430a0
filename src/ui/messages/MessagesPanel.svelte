<!--
  The messages between servers in order of time, at the same moment as the ring. The chosen one opens below. “Sequence”
  adds ZooKeeper's own names, filters and exports.
-->
<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { OnScreen } from '../util/onScreen.ts';
  import { saveFile } from '../util/saveFile.ts';
  import type { ClusterState } from '../state/clusterState.svelte.ts';
  import type { LongWork } from '../scheduling/longWork.ts';
  import { isCancelled, WorkState } from '../scheduling/work.svelte.ts';
  import WorkBar from '../scheduling/WorkBar.svelte';
  import { rowsAsJsonLines } from './exportSequence.ts';
  import MessageDetail from './MessageDetail.svelte';
  import SequenceFilters from './SequenceFilters.svelte';
  import SequencePicture from './SequencePicture.svelte';
  import { SequenceState } from './sequenceState.svelte.ts';

  interface Props {
    cluster: ClusterState;
    isActive?: boolean;
  }

  const { cluster }: Props = $props();

  /** Interval for showing events that came during the filter's pause and were followed by no others. */
  const CATCH_UP_MS = 500;

  // The page's cluster never changes.
  // svelte-ignore state_referenced_locally
  const sequence = new SequenceState(cluster);
  let picture: SequencePicture;
  /** The result of the last export. */
  let outcome = $state('');
  let isWhole = $state(false);
  const work = new WorkState();
  const onScreen = new OnScreen(() => refresh());

  function refresh(): void {
    if (onScreen.due(performance.now())) sequence.refresh(false);
  }

  const exportSvg = (): Promise<void> =>
    save('Drawing it', null, async (task) => {
      const { file, isWhole } = await picture.asSvg(task);
      saveFile('sequence.svg', file);
      return isWhole ? 'Saved as SVG.' : 'Saved as SVG: from here on as far as one picture goes.';
    });

  const exportLines = (): Promise<void> =>
    save('Writing the events', sequence.rows.length, async (task) => {
      const { file, count } = await rowsAsJsonLines(sequence.rows, task);
      saveFile('events.jsonl', file);
      return `Saved ${count} events, one a line: a message is two, its sending and its receipt.`;
    });

  /** `task` resolves with a sentence about the result. */
  async function save(
    label: string,
    totalCount: number | null,
    task: (task: LongWork) => Promise<string>,
  ): Promise<void> {
    outcome = '';
    try {
      outcome = await work.run(label, totalCount, task);
    } catch (error) {
      if (!isCancelled(error)) throw error;
      outcome = 'Cancelled. Nothing was saved.';
    }
  }

  $effect(() => {
    if (cluster.version >= 0) untrack(refresh);
  });
  $effect(() => {
    if (sequence.filter.kinds.size >= 0) untrack(() => sequence.refresh(true));
  });

  onMount(() => {
    const timer = setInterval(refresh, CATCH_UP_MS);
    return () => {
      clearInterval(timer);
      work.cancel();
    };
  });
</script>

<section
  class:whole-sequence={isWhole}
  aria-labelledby="sequence"
  data-testid="sequence"
  {@attach onScreen.attach}
>
  <header class="row">
    <h2 id="sequence">Who says what</h2>
    <span class="muted" data-testid="sequence-count">
      {sequence.rows.length} of {sequence.keptCount} kept events
    </span>
    <label class="row">
      <input
        type="checkbox"
        checked={cluster.everyMessage}
        onchange={(event) => cluster.setEveryMessage(event.currentTarget.checked)}
        data-testid="every-message"
      />
      Every message
    </label>
    <button
      aria-pressed={isWhole}
      title="Names, filters, and all of it to save"
      onclick={() => {
        isWhole = !isWhole;
        sequence.names = isWhole;
      }}
    >
      Sequence
    </button>
  </header>
  {#if isWhole}
    <SequenceFilters {sequence} onrespace={() => void picture.showChosen()} />
    <div class="row">
      <button disabled={work.running !== null} onclick={exportSvg}>Save as SVG</button>
      <button disabled={work.running !== null} onclick={exportLines}>Save as JSON lines</button>
      <span role="status" class="told">{outcome}</span>
    </div>
    <p class="muted told">
      Times are milliseconds since the first row. Of a dashed arrow the receipt was not told to this
      tab, of a dotted one the sending.
    </p>
    <WorkBar {work} />
  {/if}
  <SequencePicture bind:this={picture} {sequence} />
  {#if sequence.chosen !== null}
    <div class="chosen">
      <button onclick={() => (cluster.chosen = null)}>Close</button>
      <MessageDetail row={sequence.chosen} />
    </div>
  {/if}
</section>

<style>
  section {
    display: flex;
    flex-direction: column;
    gap: var(--space-2);
    min-width: 0;
    height: 100%;
    /* Filters and a chosen message can need more height than there is. */
    overflow-y: auto;
  }

  header {
    white-space: nowrap;
  }

  header span,
  label,
  .told {
    font-size: var(--text-sm);
  }

  label {
    flex-wrap: nowrap;
  }

  header span {
    flex: 1 1 0;
    min-width: 0;
    overflow: hidden;
    text-overflow: ellipsis;
  }

  .chosen {
    position: relative;
    flex: none;
    max-height: 45%;
    overflow-y: auto;
    padding-top: var(--space-2);
    border-top: 2px solid var(--accent);
  }

  .chosen > button {
    position: absolute;
    top: var(--space-1);
    right: 0;
  }
</style>
