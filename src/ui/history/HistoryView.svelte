<!-- The history in this server's log: every transaction, the tree after each, and who changed what. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import type { Admin, Member, TabServerStatus } from '../../room/membership/admin.ts';
  import TreeList from '../znodes/TreeList.svelte';
  import WorkBar from '../scheduling/WorkBar.svelte';
  import ErrorText from '../design/ErrorText.svelte';
  import type { SessionSource } from '../state/roomSessions.ts';
  import { serverText } from '../state/sessionHolders.ts';
  import ComparePanel from './ComparePanel.svelte';
  import { HistoryState } from './historyState.svelte.ts';
  import { commitText, floorText } from './historyText.ts';
  import NodeStory from './NodeStory.svelte';
  import PastNode from './PastNode.svelte';
  import Scrubber from './Scrubber.svelte';
  import TalePanel from './TalePanel.svelte';

  interface Props {
    server: Admin;
    status: TabServerStatus;
    members: readonly Member[];
    sessions: SessionSource;
  }

  const { server, status, members, sessions }: Props = $props();

  // The page's server never changes.
  // svelte-ignore state_referenced_locally
  const history = new HistoryState(
    server,
    () => new Worker(new URL('./historyWorker.ts', import.meta.url), { type: 'module' }),
  );
  let comparing = $state(false);

  const { tree } = history;
  const report = $derived(history.report);
  const page = $derived(tree.page);
  const damage = $derived((report?.findings ?? []).filter(({ weight }) => weight === 'damage'));
  const commits = $derived(
    report === null ? null : commitText(report.txnCount, history.committed, report.lastZxid),
  );

  onMount(() => {
    void history.open();
    return () => history.close();
  });
</script>

<section class="card" aria-labelledby="history-title" data-testid="history-view">
  <header class="row">
    <h2 id="history-title">History of server {status.sid}</h2>
    {#if report !== null}
      <button
        aria-pressed={comparing}
        onclick={() => (comparing = !comparing)}
        disabled={report.txnCount === 0}
        data-testid="history-compare"
      >
        Compare two zxids
      </button>
    {/if}
  </header>

  <WorkBar work={history.work} percent />
  {#if history.problem !== null}
    <ErrorText testid="history-problem">{history.problem}</ErrorText>
  {/if}
  {#if status.stopped !== null}
    <p class="row notice" role="status" data-testid="history-stopped">
      <span>
        This server has stopped: nothing is added to its history, which can still be looked at.
      </span>
      <button onclick={() => server.directory.start()}>Start the server</button>
    </p>
  {/if}

  {#if report === null}
    {#if history.cancelled}
      <p role="status" data-testid="history-cancelled">
        Reading was cancelled. Of a log that is not read to its end nothing is shown.
      </p>
    {/if}
    {#if history.work.running === null && (history.cancelled || history.problem !== null)}
      <div class="row"><button onclick={() => void history.open()}>Read it again</button></div>
    {/if}
  {:else}
    {#each damage as { file, text }, index (index)}
      <ErrorText testid="history-damage" alert={false}>
        <span class="mono">{file}</span>
        {text}
      </ErrorText>
    {/each}
    {#if report.txnCount === 0}
      <p data-testid="history-empty">
        No transaction is in this server’s log yet. Create a node, and it will stand here.
      </p>
    {/if}
    <p class="muted small" data-testid="history-floor">{floorText(report)} {commits ?? ''}</p>
    <Scrubber {history} {report} />
    <TalePanel {history} {sessions} {members} />
    {#if comparing && history.history !== null && page !== null}
      <ComparePanel history={history.history} {report} here={page.zxid} />
    {/if}
    <div class="sides">
      <div class="side">
        <header class="row">
          <h3 id="past">
            The tree after <span class="mono" data-testid="history-moment">{page?.zxid ?? ''}</span>
          </h3>
          <label class="row">
            <input
              type="checkbox"
              bind:checked={tree.followsChanges}
              data-testid="follow-changes"
            />
            Go to what changes
          </label>
        </header>
        <p class="muted small" data-testid="history-counts">
          {(page?.nodeCount ?? 0).toLocaleString('en')} nodes besides the root.
          {#if (page?.markCount ?? 0) > 0}
            This transaction touched {page?.markCount.toLocaleString('en')}.
          {/if}
        </p>
        <TreeList {tree} labelledby="past" />
      </div>
      <div class="side">
        {#if page !== null}<PastNode {page} path={tree.selectedPath} />{/if}
        {#if history.history !== null}
          <NodeStory
            history={history.history}
            path={tree.selectedPath}
            txnCount={report.txnCount}
            zxid={page?.zxid ?? null}
            serverText={(sid) => serverText(BigInt(sid), members)}
            ongo={(wanted) => void history.goToZxid(wanted)}
          />
        {/if}
      </div>
    </div>
  {/if}
</section>

<style>
  section,
  .side {
    display: grid;
    gap: var(--space-3);
    align-content: start;
    min-width: 0;
  }

  section {
    gap: var(--space-4);
  }

  header {
    justify-content: space-between;
  }

  h3 {
    font-size: var(--text-md);
  }

  .notice {
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius);
    background: var(--danger-soft);
    justify-content: space-between;
  }

  .small {
    font-size: var(--text-sm);
  }

  .sides {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(24rem, 100%), 1fr));
    gap: var(--space-4);
  }
</style>
