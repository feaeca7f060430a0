<!-- A server in a replay: its role, its round or epoch, its vote and its ballot box. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { majorityOf } from '../../../events/recording/index.ts';
  import type { Absence } from '../../../events/model/index.ts';
  import type { ReplayServer } from '../../../events/narration/index.ts';
  import BallotBox from '../cluster/BallotBox.svelte';
  import { type Box, boxStyle } from '../cluster/geometry.ts';
  import RoleBadge from '../../base/design/RoleBadge.svelte';

  interface Props {
    server: ReplayServer;
    servers: readonly ReplayServer[];
    voters: readonly number[];
    box: Box;
    isSelf: boolean;
    isActing: boolean;
    isCompact: boolean;
    /** The servers that a network fault separates from this server. */
    cutOffFrom: readonly number[];
    /** Replaces the state line. */
    timeout: Snippet | undefined;
  }

  const { server, servers, voters, box, isSelf, isActing, isCompact, cutOffFrom, timeout }: Props =
    $props();

  const ABSENCES: Readonly<Record<Absence, { label: string; presence: string }>> = {
    closed: { label: 'Closed', presence: 'closed' },
    crashed: { label: 'Crashed', presence: 'crashed' },
    stopped: { label: 'Stopped', presence: 'closed' },
    poweredOff: { label: 'No power', presence: 'crashed' },
    frozen: { label: 'Frozen', presence: 'silent' },
    silent: { label: 'No answer', presence: 'silent' },
    notStarted: { label: 'Not started', presence: 'absent' },
    unknown: { label: 'Unknown', presence: 'absent' },
  };
  const MAX_OLD_VOTE_COUNT = 2;

  const { sid, state, absence, isServing, leader, epoch, round, votes, ballots } = $derived(server);
  const role = $derived(absence === null ? state : null);
  const choice = $derived(role === 'LOOKING' ? votes.at(-1) : leader);
  const line = $derived.by(() => {
    if (absence === 'unknown') return 'nothing recorded';
    if (role === null) return state === 'LEADING' ? 'was the leader' : '';
    if (role === 'LOOKING') return 'has no leader';
    if (role !== 'LEADING') {
      if (leader === null) return '';
      if (
        cutOffFrom.includes(leader) ||
        servers.some(
          (other) => other.sid === leader && other.absence !== null && other.absence !== 'unknown',
        )
      ) {
        return 'has not noticed yet';
      }
      return isServing ? `follows server ${leader}` : `joining server ${leader}`;
    }
    if (!isServing) return 'not serving yet';
    const mayFollow = (other: ReplayServer): boolean =>
      other.absence === 'unknown' ||
      (other.absence === null && other.state !== 'LOOKING' && (other.leader ?? sid) === sid);
    const count = servers.filter(
      (other) => voters.includes(other.sid) && !cutOffFrom.includes(other.sid) && mayFollow(other),
    ).length;
    return count >= majorityOf(voters.length) ? 'puts writes in order' : 'has lost its majority';
  });
</script>

<li
  class={{
    absent: absence !== null,
    acting: isActing,
    frozen: absence === 'frozen',
    compact: isCompact,
    leader: role === 'LEADING',
  }}
  style={boxStyle(box)}
  data-testid="member"
  data-sid={sid}
  data-presence={absence === null ? 'here' : ABSENCES[absence].presence}
  data-state={role ?? 'ABSENT'}
>
  {#snippet badge()}
    <RoleBadge
      state={role}
      isJoining={!server.isServing}
      isFrozen={absence === 'frozen'}
      fallback={absence === null ? 'Running' : ABSENCES[absence].label}
    />
  {/snippet}
  {#snippet roundOrEpoch()}
    {#if role === 'LOOKING' && round !== null}
      <span class="round muted" data-testid="round">round {round}</span>
    {:else if role !== null && epoch !== null && epoch >= 0n}
      <span class="round muted">epoch {epoch}</span>
    {/if}
  {/snippet}
  <div class="title">
    <strong>Server {sid}</strong>
    {#if isCompact}{@render badge()}{:else if isSelf}<span class="tag accent">this tab</span>{/if}
  </div>
  <div class="body">
    {#if !isCompact}<div class="role">{@render badge()}{@render roundOrEpoch()}</div>{/if}
    <div class="role">
      <p class="muted" data-testid="vote">
        {#if timeout !== undefined}
          {@render timeout()}
        {:else if role === 'LOOKING' && choice !== undefined}
          votes for
          {#each isCompact ? [] : votes.slice(0, -1).slice(-MAX_OLD_VOTE_COUNT) as old, at (at)}
            <s>S{old}</s>
          {/each}
          <b>
            {choice === sid
              ? 'itself'
              : isCompact || votes.length > 2
                ? `S${choice}`
                : `server ${choice}`}
          </b>
        {:else}
          {line}
        {/if}
      </p>
      {#if isCompact}{@render roundOrEpoch()}{/if}
    </div>
    {#if ballots !== null}
      <BallotBox {voters} {ballots} {choice} {isCompact} />
    {/if}
  </div>
</li>

<style>
  [data-sid] {
    position: absolute;
    overflow: hidden;
    border: 1px solid var(--border);
    border-radius: 0.6875rem;
    background: var(--surface);
    box-shadow: var(--shadow);
    white-space: nowrap;
    transition:
      top 0.25s,
      height 0.25s,
      box-shadow 0.25s;
  }

  .leader {
    border-color: var(--leader);
  }

  .absent {
    border: 1px dashed var(--wire);
    box-shadow: none;
    color: var(--text-muted);
  }

  .frozen {
    border: 1px solid var(--danger);
    background: var(--danger-soft);
  }

  .acting {
    box-shadow: 0 0 0 0.1875rem color-mix(in srgb, var(--looking) 35%, transparent);
  }

  .title {
    display: flex;
    gap: 0.375rem;
    align-items: center;
    height: 1.875rem;
    padding: 0 0.6875rem;
  }

  :not(.absent, .compact) > .title {
    background: var(--surface-muted);
  }

  .body {
    display: grid;
    gap: 0.3125rem;
    padding: 0.5rem 0.6875rem 0;
  }

  .role {
    display: flex;
    align-items: center;
    justify-content: space-between;
  }

  .round {
    font-size: var(--text-sm);
  }

  .compact .role:has(.round) {
    --text-sm: 0.6875rem;
  }

  /*
   * The longest lines belong to servers without a ballot box, so the epoch can use the ballot box's
   * space.
   */
  .compact .role:last-child {
    display: grid;
  }

  p {
    height: 1.125rem;
    font-size: var(--text-sm);
    line-height: 1.125rem;
  }

  p :global([role='timer']) {
    font-size: 0.9375rem;
  }

  p b {
    color: var(--text);
  }

  s {
    margin-inline: 0.125rem;
  }

  .compact .title {
    --text-sm: 0.6875rem;

    gap: 0;
    justify-content: space-between;
    height: 1.625rem;
    padding: 0.125rem 0.25rem 0 0.5rem;
    font-size: 0.8125rem;
  }

  .compact .body {
    gap: 0.0625rem;
    padding: 0 0.5rem;
  }
</style>
