<!-- The Messages tab: the message sequence with its filters and exports, and the details of the selected row. -->
<script lang="ts">
  import ListFilter from '@lucide/svelte/icons/list-filter';
  import { onDestroy, untrack } from 'svelte';
  import { errorMessage } from '../../../core/base/errors.ts';
  import IconButton from '../../base/design/IconButton.svelte';
  import Menu from '../../base/design/Menu.svelte';
  import Popover from '../../base/design/Popover.svelte';
  import type { LongWork } from '../../base/scheduling/longWork.ts';
  import { Throttle } from '../../base/scheduling/throttle.ts';
  import { isCancelled, WorkState } from '../../base/scheduling/work.svelte.ts';
  import WorkBar from '../../base/scheduling/WorkBar.svelte';
  import type { ClusterState } from '../../state/clusterState.svelte.ts';
  import { saveFile } from '../../base/util/saveFile.ts';
  import { MAX_SVG_ROW_COUNT, rowsAsJsonLines, rowsAsSvg } from './exportSequence.ts';
  import MessageDetail from './MessageDetail.svelte';
  import SequenceList from './SequenceList.svelte';
  import SequenceOptions from './SequenceOptions.svelte';
  import { SequenceState } from './sequenceState.svelte.ts';

  interface Props {
    cluster: ClusterState;
    isActive?: boolean;
  }

  const { cluster, isActive = true }: Props = $props();

  const ACTIVE_PAUSE_MS = 300;
  /** An inactive tab only keeps its count current. */
  const INACTIVE_PAUSE_MS = 2_000;

  const sequence = $derived(new SequenceState(cluster));
  const work = new WorkState();
  const refresh = new Throttle(() => sequence.refresh());
  let colorProbe: HTMLElement;
  /** The result of the last export. */
  let outcome = $state('');

  const formatCount = (count: number): string => count.toLocaleString('en');

  /** An image file cannot refer to the page's design tokens. */
  function resolveColor(token: string): string {
    colorProbe.style.color = `var(--${token})`;
    return getComputedStyle(colorProbe).color;
  }

  async function saveSvg(task: LongWork): Promise<string> {
    const { count, pastCount, shownSids: sids, remPerMs } = sequence;
    const from = Math.max(
      0,
      Math.min(count, pastCount + MAX_SVG_ROW_COUNT / 2) - MAX_SVG_ROW_COUNT,
    );
    const rows = sequence.rows.slice(from, Math.min(count, from + MAX_SVG_ROW_COUNT));
    saveFile(
      'sequence.svg',
      await rowsAsSvg(rows, { sids, remPerMs, colorOf: resolveColor }, task),
    );
    return rows.length === count
      ? 'Saved sequence.svg.'
      : `Saved the ${formatCount(rows.length)} rows around the shown moment as sequence.svg.`;
  }

  async function saveEvents(task: LongWork): Promise<string> {
    const { file, count } = await rowsAsJsonLines(sequence.rows.slice(0, sequence.count), task);
    saveFile('events.jsonl', file);
    return `Saved ${formatCount(count)} events. A message has one for sending and one for receiving.`;
  }

  async function save(task: (work: LongWork) => Promise<string>): Promise<void> {
    outcome = '';
    try {
      outcome = await work.run('Saving', null, task);
    } catch (error) {
      outcome = isCancelled(error) ? 'Cancelled.' : `Could not save: ${errorMessage(error)}`;
    }
  }

  $effect(() => {
    if (cluster.version >= 0) refresh.request(isActive ? ACTIVE_PAUSE_MS : INACTIVE_PAUSE_MS);
  });

  $effect(() => {
    void [sequence.filter, isActive];
    untrack(() => refresh.run());
  });

  onDestroy(() => {
    refresh.cancel();
    work.cancel();
  });
</script>

<section aria-label="Message sequence" data-testid="sequence">
  <div class="toolbar">
    <input
      class="path"
      bind:value={sequence.path}
      placeholder="Filter by znode"
      aria-label="Filter by znode"
      spellcheck="false"
      data-testid="sequence-path"
    />
    <input
      class="session"
      bind:value={sequence.session}
      placeholder="Session id"
      aria-label="Filter by session id"
      spellcheck="false"
      data-testid="sequence-session"
    />
    <Popover label="More filters" align="end" width="19rem">
      {#snippet trigger(props)}
        <IconButton icon={ListFilter} label="More filters" {...props} />
      {/snippet}
      <SequenceOptions {sequence} />
    </Popover>
    <Menu
      label="Export messages"
      items={[
        { label: 'Save as SVG', onselect: () => void save(saveSvg) },
        { label: 'Save as JSON Lines', onselect: () => void save(saveEvents) },
      ]}
    />
  </div>
  {#key sequence}<SequenceList {sequence} {isActive} />{/key}
  {#if cluster.selectedRow !== null}
    <MessageDetail
      row={cluster.selectedRow}
      timeline={cluster.timeline}
      onclose={() => (cluster.selectedRow = null)}
    />
  {/if}
  <footer class="small muted">
    <WorkBar {work} />
    <p role="status">{outcome}</p>
    {#if cluster.missedCount > 0}
      <p>
        To stay fast, the servers did not report {formatCount(cluster.missedCount)} events.
      </p>
    {/if}
    <p class="key">Dashed: not seen to arrive, or not seen to be sent</p>
    <div class="row">
      <span data-testid="sequence-count">
        {formatCount(sequence.count)} of {formatCount(sequence.totalCount)} rows
      </span>
      <span class="grow">
        {#if sequence.count < sequence.totalCount}
          <button class="link" onclick={() => sequence.showAll()}>Show all</button>
        {/if}
      </span>
      {#if cluster.playhead.hasPresent}
        <label class="check" title="Also report the messages of each write, and pings">
          <input
            type="checkbox"
            checked={cluster.everyMessage}
            onchange={(event) => cluster.setEveryMessage(event.currentTarget.checked)}
            data-testid="every-message"
          />
          Record every message
        </label>
      {/if}
    </div>
  </footer>
  <span bind:this={colorProbe} hidden></span>
</section>

<style>
  section {
    display: flex;
    flex: 1;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    overflow-y: auto;
  }

  .path {
    flex: 3;
  }

  .session {
    flex: 2;
  }

  .key {
    font-size: var(--text-xs);
  }

  footer {
    flex: none;
    padding: 0.375rem var(--space-3);
    border-top: 1px solid var(--border);
  }
</style>
