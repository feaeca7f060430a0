<!-- An ephemeral node's session, with the server that holds it now. A session can move after it was opened. -->
<script lang="ts">
  import type { Member } from '../../room/membership/admin.ts';
  import { type SessionId, sidOfSession, zxid, zxidToString } from '../../core/wire/ids.ts';
  import GlossaryTerm from '../design/GlossaryTerm.svelte';
  import type { Answer, SessionSource } from '../state/roomSessions.ts';

  interface Props {
    /** The session's id. It must not change while the component is shown. */
    owner: bigint;
    members: readonly Member[];
    ownSession: SessionId;
    sessions: SessionSource;
  }

  const { owner, members, ownSession, sessions }: Props = $props();

  const memberOf = (sid: bigint): Member | undefined => members.find((each) => each.sid === sid);
  const nameOf = (sid: bigint): string =>
    memberOf(sid)?.isSelf === true ? 'this tab’s server' : `server ${sid}`;

  const openedAt = $derived(sidOfSession(owner));
  /** The holder according to the servers' events. */
  const reported = $derived(sessions.holderOf(owner));
  /** The reported holder if it is present. An absent or silent one cannot report that the client has moved on. */
  const confirmed = $derived(
    reported?.kind === 'ended' ||
      (reported?.kind === 'held' && memberOf(reported.sid)?.presence === 'here')
      ? reported
      : null,
  );
  /** The servers' answer. They are asked only without a confirmed holder. */
  let answer: Answer | null = $state.raw(null);
  const present = $derived(members.map(({ sid, presence }) => `${sid} ${presence}`).join());

  $effect(() => {
    // Runs again after each new report, and when a server has come or gone.
    const isConfirmed = reported !== null && reported === confirmed;
    if (isConfirmed || present === '') {
      answer = null;
      return;
    }
    let isOutdated = false;
    void sessions.ask(owner).then((answered) => {
      if (!isOutdated) answer = answered;
    });
    return () => {
      isOutdated = true;
    };
  });

  /** The text before and after the server's name, which is a button. */
  const words = $derived.by((): { before: string; sid?: bigint; after: string } => {
    if (reported?.kind === 'ended') return { before: 'which has ended.', after: '' };
    const holder = confirmed ?? answer;
    if (holder?.kind === 'held') {
      const forWhom = owner === ownSession ? ' for this very page' : '';
      const since = holder.sid === openedAt ? '' : ` and opened at ${nameOf(openedAt)}`;
      return { before: 'held by ', sid: holder.sid, after: `${forWhom}${since}.` };
    }
    if (holder?.kind === 'nowhere') {
      const after = ' Its client may come back to any of them until the session expires.';
      return { before: 'which no server holds now.', after };
    }
    const after = holder === null ? '.' : '. Which server holds it now is not known here.';
    return reported === null
      ? { before: 'opened at ', sid: openedAt, after }
      : { before: 'last held by ', sid: reported.sid, after };
  });

  function show(sid: bigint): void {
    const shown = document.querySelector<HTMLElement>(`[data-testid='member'][data-sid='${sid}']`);
    shown?.scrollIntoView({ block: 'center' });
    shown?.animate?.(
      [{ outline: '4px solid var(--accent)' }, { outline: '4px solid transparent' }],
      1_500,
    );
  }
</script>

<p data-testid="owner">
  <GlossaryTerm term="ephemeral" text="Ephemeral" />: it goes with <GlossaryTerm term="session" />
  <span class="mono">{zxidToString(zxid(owner))}</span>,
  {words.before}{#if words.sid !== undefined}{@const sid = words.sid}<button
      class="link"
      onclick={() => show(sid)}
    >
      {nameOf(sid)}
    </button>{/if}{words.after}
</p>

<style>
  .link {
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    text-decoration: underline;
  }
</style>
