<!-- Names the session that owns an ephemeral znode, and the server it is connected to now. Sessions can move. -->
<script lang="ts">
  import { type SessionId, sidOfSession, zxid, zxidToString } from '../../../../core/wire/ids.ts';
  import type { Member } from '../../../../room/membership/admin.ts';
  import GlossaryText from '../../../base/design/GlossaryText.svelte';
  import type { HolderReply, SessionSource } from '../../../state/roomSessions.ts';

  interface Props {
    /** The id of the owning session. Must not change while the component is mounted. */
    owner: bigint;
    members: readonly Member[];
    ownSession: SessionId;
    sessions: SessionSource;
  }

  const { owner, members, ownSession, sessions }: Props = $props();

  const HIGHLIGHT_MS = 1_500;

  const openedAt = $derived(sidOfSession(owner));
  const reported = $derived(sessions.holderOf(owner));
  /**
   * Trust a reported holder only if its server is present. A closed or frozen server cannot report
   * that its client has moved.
   */
  const confirmed = $derived(
    reported?.kind === 'ended' ||
      (reported?.kind === 'held' &&
        members.some(({ sid, presence }) => sid === reported.sid && presence === 'here'))
      ? reported
      : null,
  );
  const presences = $derived(members.map(({ sid, presence }) => `${sid} ${presence}`).join());
  let reply: HolderReply | null = $state.raw(null);

  // If no holder is confirmed, asks the servers. Asks again after each report, and when a server
  // joins or leaves.
  $effect(() => {
    if ((reported !== null && reported === confirmed) || presences === '') {
      reply = null;
      return;
    }
    let isCurrent = true;
    void sessions.ask(owner).then((result) => {
      if (isCurrent) reply = result;
    });
    return () => (isCurrent = false);
  });

  const status = $derived.by((): { readonly text: string; readonly sid?: bigint } => {
    const holder = confirmed ?? reply;
    switch (holder?.kind) {
      case 'ended':
        return { text: 'That session has ended.' };
      case 'nowhere':
        return { text: 'Its client is disconnected, and can reconnect until the session expires.' };
      case 'held': {
        const { sid } = holder;
        return sid === openedAt
          ? { sid, text: `It is connected to server ${sid}.` }
          : { sid, text: `It started on server ${openedAt} and has moved to server ${sid}.` };
      }
      case 'unknown':
      case undefined:
        return reported === null || reported.kind === 'ended'
          ? { sid: openedAt, text: `It started on server ${openedAt}.` }
          : { sid: reported.sid, text: `It was last connected to server ${reported.sid}.` };
    }
  });

  function highlightServer(): void {
    document
      .querySelector(`[data-testid='member'][data-sid='${status.sid}']`)
      ?.animate(
        { outline: ['0.25rem solid var(--accent)', '0.25rem solid transparent'] },
        HIGHLIGHT_MS,
      );
  }
</script>

<p data-testid="owner">
  <GlossaryText
    text={
      owner === ownSession
        ? 'This ephemeral znode belongs to this tab’s session,'
        : 'This ephemeral znode belongs to session'
    }
  />
  <code translate="no">{zxidToString(zxid(owner))}</code>.
  {status.text}
  {#if confirmed === null && reply?.kind === 'unknown'}Its current server is unknown.{/if}
  {#if status.sid !== undefined}
    <button class="link" onclick={highlightServer}>Show server {status.sid}</button>
  {/if}
</p>
