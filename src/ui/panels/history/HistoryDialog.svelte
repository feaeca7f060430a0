<!-- Opens a server's transaction history in a dialog, and loads its code on demand. -->
<script lang="ts">
  import type { Admin, Member, TabServerStatus } from '../../../room/membership/admin.ts';
  import Dialog from '../../base/design/Dialog.svelte';
  import Lazy from '../../base/design/Lazy.svelte';
  import type { SessionSource } from '../../state/roomSessions.ts';
  import type { IsInFrame } from '../../state/sessionHolders.ts';
  import type { HistoryStart } from './historyState.svelte.ts';

  interface Props {
    server: Admin;
    status: TabServerStatus;
    members: readonly Member[];
    isInFrame: IsInFrame;
    sessions: SessionSource;
    /** The znode whose history is shown first. Null shows the whole log. */
    path: string | null;
    opensAt?: HistoryStart | undefined;
    onclose: () => void;
  }

  const { onclose, ...view }: Props = $props();
</script>

<Dialog title="History of server {view.status.sid}" isWide {onclose}>
  <Lazy name="the history" load={() => import('./HistoryView.svelte')}>
    {#snippet children({ default: HistoryView })}
      <HistoryView {...view} />
    {/snippet}
  </Lazy>
</Dialog>
