<!-- All changes of a node, newest first. Clicking on one shows its moment. -->
<script lang="ts">
  import type { Remote } from 'comlink';
  import type { NodeHistory } from '../../inspect/data/nodeHistory.ts';
  import type { TreeHistory } from '../../inspect/data/treeHistory.ts';
  import { dateAndTime } from '../util/timeText.ts';
  import ChangeMark from './ChangeMark.svelte';

  interface Props {
    history: Remote<TreeHistory>;
    path: string;
    /** The number of transactions in the history. The changes are read again when it grows. */
    txnCount: number;
    /** The zxid of the shown moment. */
    zxid: string | null;
    /** The displayed name of a server. */
    serverText: (sid: number) => string;
    ongo: (zxid: string) => void;
  }

  const { history, path, txnCount, zxid, serverText, ongo }: Props = $props();

  const PAGE_LINE_COUNT = 50;

  let count = $state(PAGE_LINE_COUNT);
  let story: NodeHistory | null = $state.raw(null);

  $effect(() => {
    let isCurrent = true;
    const askedCount = txnCount;
    void history.nodeHistory(path, count).then((answer) => {
      if (isCurrent && askedCount === txnCount) story = answer;
    });
    return () => {
      isCurrent = false;
    };
  });
</script>

<section aria-labelledby="story" data-testid="story">
  <h3 id="story">Who changed <span class="mono">{path}</span>, and when</h3>
  {#if story === null || story.path !== path}
    <p class="muted" role="status">Looking through the log …</p>
  {:else}
    {#if story.lines.length === 0}
      <p class="muted">No transaction kept here changed it.</p>
    {/if}
    <ol>
      {#each story.lines as line (line.moment)}
        <li>
          <button
            class="pick"
            aria-current={line.zxid === zxid ? 'step' : undefined}
            onclick={() => ongo(line.zxid)}
            data-testid="story-line"
            data-zxid={line.zxid}
          >
            <ChangeMark kind={line.kind} />
            <span class="what">{line.text}</span>
            <span class="who muted">
              <span class="mono">{line.zxid}</span>,
              {line.time === null ? 'at a time unknown' : dateAndTime(line.time)},
              {line.sid === null
                ? 'by the leader itself'
                : `by session ${line.session}, begun at ${serverText(line.sid)}`}
            </span>
          </button>
        </li>
      {/each}
    </ol>
    {#if story.lineCount > story.lines.length}
      <button onclick={() => (count += PAGE_LINE_COUNT)}>
        {(story.lineCount - story.lines.length).toLocaleString('en')} older ones
      </button>
    {/if}
    <p class="muted small" data-testid="story-end">
      {#if story.before !== null && story.before.czxid !== '0x0'}
        It was there before: created by {story.before.czxid} on {dateAndTime(story.before.ctime)},
        last set by {story.before.mzxid} on {dateAndTime(story.before.mtime)}. The log of that time
        is gone, so nobody knows who did it.
      {:else if story.before !== null}
        It was there from the beginning, before any transaction.
      {/if}
      {#if story.childrenCount > 0}
        Its children came or went with {story.childrenCount.toLocaleString('en')} more.
      {/if}
    </p>
  {/if}
</section>

<style>
  section {
    display: grid;
    gap: var(--space-2);
    min-width: 0;
  }

  h3 {
    font-size: var(--text-md);
    overflow-wrap: anywhere;
  }

  ol {
    display: grid;
    gap: var(--space-1);
    max-height: 22rem;
    margin: 0;
    padding: 0;
    overflow: auto;
    list-style: none;
  }

  li button {
    grid-template-columns: 1.25rem minmax(0, 1fr);
    gap: 0 var(--space-2);
  }

  .what {
    overflow-wrap: anywhere;
  }

  .who {
    grid-column: 2;
    font-size: var(--text-sm);
    overflow-wrap: anywhere;
  }

  .small {
    font-size: var(--text-sm);
  }

  .small:empty {
    display: none;
  }
</style>
