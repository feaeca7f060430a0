<!-- A transaction as a sentence, with ZooKeeper's facts about it and the transactions around it. -->
<script lang="ts">
  import type { Member } from '../../room/membership/admin.ts';
  import FactList from '../design/FactList.svelte';
  import type { SessionSource } from '../state/roomSessions.ts';
  import { holderText, serverText } from '../state/sessionHolders.ts';
  import { dateAndTime, preciseTimeOfDay } from '../util/timeText.ts';
  import type { HistoryState } from './historyState.svelte.ts';
  import { floorText } from './historyText.ts';

  interface Props {
    history: HistoryState;
    sessions: SessionSource;
    members: readonly Member[];
  }

  const { history, sessions, members }: Props = $props();

  const page = $derived(history.tree.page);
  const tale = $derived(page?.txn ?? null);
  const isUncommitted = $derived(
    history.committed !== null && page !== null && page.moment > history.committed,
  );
  const holder = $derived(tale === null ? null : sessions.holderOf(BigInt(tale.session)));
  const facts = $derived(
    tale === null
      ? []
      : ([
          ['zxid', tale.zxid],
          ['type', tale.type],
          ['time', tale.time === null ? 'unreadable' : `${dateAndTime(tale.time)}`],
          ['session', tale.session],
          ['cxid', String(tale.cxid)],
          ['in', `${tale.file}, byte ${tale.offset}`],
        ] as const),
  );
</script>

<section class="tale" aria-labelledby="tale" data-testid="tale">
  <h3 id="tale" class="visually-hidden">The transaction</h3>
  {#if tale === null}
    <p class="sentence" data-testid="tale-sentence">
      Before the first transaction. {history.report === null ? '' : floorText(history.report)}
    </p>
  {:else}
    <p class="sentence" data-testid="tale-sentence">{tale.sentence}</p>
    {#if isUncommitted}
      <p class="open" data-testid="tale-open">
        <span aria-hidden="true">▨</span> Not committed yet: it is in this server’s log, and it may yet
        be cut off.
      </p>
    {/if}
    <FactList {facts} testId="tale" />
    {#if tale.sid !== null}
      <p class="muted" data-testid="tale-who">
        In all 16 digits its id begins with {tale.sid.toString(16).padStart(2, '0')}: the session
        was begun at {serverText(BigInt(tale.sid), members)}; {holderText(holder, members)}.
      </p>
    {/if}
  {/if}
  {#if page !== null && page.around.length > 0}
    <ol aria-label="Transactions around this one">
      {#each page.around as near (near.moment)}
        <li>
          <button
            class="near pick"
            aria-current={near.moment === page.moment ? 'step' : undefined}
            onclick={() => void history.goTo(near.moment)}
            data-testid="near"
            data-zxid={near.zxid}
          >
            <span class="mono">{near.zxid}</span>
            <span class="mono time">{near.time === null ? '' : preciseTimeOfDay(near.time)}</span>
            <span class="what">{near.sentence}</span>
          </button>
        </li>
      {/each}
    </ol>
  {/if}
</section>

<style>
  .tale {
    display: grid;
    gap: var(--space-3);
    min-width: 0;
  }

  .sentence {
    font-size: var(--text-lg);
    overflow-wrap: anywhere;
  }

  .open {
    color: var(--leader);
    font-weight: 650;
  }

  ol {
    margin: 0;
    padding: 0;
    list-style: none;
  }

  .near {
    grid-template-columns: 8.5rem 7.5rem minmax(0, 1fr);
    gap: var(--space-3);
    font-size: var(--text-sm);
  }

  .time {
    color: var(--text-muted);
  }

  .what {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  @media (max-width: 48rem) {
    .near {
      grid-template-columns: auto minmax(0, 1fr);
    }

    .what {
      grid-column: 1 / -1;
      overflow-wrap: anywhere;
      white-space: normal;
    }
  }
</style>
