<!-- Every change to one znode, newest first. Selecting a change moves to its transaction. -->
<script lang="ts">
  import type { Remote } from 'comlink';
  import { pathText } from '../../../events/narration/index.ts';
  import { formatCount } from '../../../core/base/formatCount.ts';
  import type { NodeHistory } from '../../../inspect/data/nodeHistory.ts';
  import type { HistoryReport, TreeHistory } from '../../../inspect/data/treeHistory.ts';
  import { dateAndTime } from '../../base/util/timeText.ts';

  interface Props {
    history: Remote<TreeHistory>;
    /** The changes are read again whenever the report changes. */
    report: HistoryReport;
    path: string;
    /** The zxid of the current position. */
    zxid: string | null;
    serverName?: ((sid: number) => string) | undefined;
    onzxid: (zxid: string) => void;
  }

  const {
    history,
    report,
    path,
    zxid,
    serverName = (sid) => `server ${sid}`,
    onzxid,
  }: Props = $props();

  const PAGE_SIZE = 50;

  let limit = $state(PAGE_SIZE);
  let changes: NodeHistory | null = $state.raw(null);

  $effect(() => {
    let isCurrent = true;
    const requestedFor = report;
    void history.nodeHistory(path, limit).then((result) => {
      if (isCurrent && requestedFor === report) changes = result;
    });
    return () => (isCurrent = false);
  });
</script>

<section data-testid="znode-changes">
  <h3>Changes to <span class="mono" translate="no">{pathText(path)}</span></h3>
  {#if changes?.path === path}
    {const { lines, lineCount, before, childrenCount } = $derived(changes)}
    <ol>
      {#each lines as line (line.moment)}
        <li>
          <button
            class="pick"
            aria-current={line.zxid === zxid ? 'step' : undefined}
            onclick={() => onzxid(line.zxid)}
            data-testid="znode-change"
            data-zxid={line.zxid}
          >
            <span>{line.text.charAt(0).toUpperCase()}{line.text.slice(1)}</span>
            <span class="muted small">
              <span class="mono" translate="no">{line.zxid}</span>
              {#if line.time !== null}· {dateAndTime(line.time)}{/if}
              ·
              {line.sid === null
                ? 'by the leader'
                : `session ${line.session}, opened on ${serverName(line.sid)}`}
            </span>
          </button>
        </li>
      {/each}
    </ol>
    <p class="muted small">
      {#if lineCount > lines.length}
        <button class="link" onclick={() => (limit += PAGE_SIZE)}>
          Show older changes ({(lineCount - lines.length).toLocaleString('en')})
        </button>
      {/if}
      {#if lineCount === 0}No transaction in this log changed it.{/if}
      {#if before?.czxid === '0x0'}
        It existed before the first transaction.
      {:else if before !== null}
        It is older than this log: created by {before.czxid} on {dateAndTime(before.ctime)}, and
        last set by {before.mzxid} on {dateAndTime(before.mtime)}.
      {/if}
      {#if childrenCount > 0}
        {formatCount(childrenCount, 'transaction')} added or removed its children.
      {/if}
    </p>
  {/if}
</section>

<style>
  section {
    padding: var(--space-3) var(--space-2);
    overflow-wrap: anywhere;
  }

  h3,
  p {
    padding: 0 var(--space-2) var(--space-1);
  }

  ol {
    margin: 0;
    padding: 0;
    list-style: none;
  }
</style>
