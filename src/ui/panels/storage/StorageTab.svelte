<!-- A room's Storage tab: the server's files, and whether the browser keeps them. -->
<script lang="ts">
  import type { Admin, Member, TabServerStatus } from '../../../room/membership/admin.ts';
  import Lazy from '../../base/design/Lazy.svelte';
  import type { HistoryStart } from '../history/historyState.svelte.ts';
  import type { BrowserDisks } from './downloadSource.ts';
  import PersistenceNote from './PersistenceNote.svelte';

  interface Props {
    server: Admin & BrowserDisks;
    status: TabServerStatus;
    members: readonly Member[];
    /** This browser had no data for the room at this origin. */
    isFirstVisit: boolean;
    isActive: boolean;
    /** Opens the `HistoryDialog`. */
    onhistory: (start?: HistoryStart) => void;
  }

  const { server, status, members, isFirstVisit, isActive, onhistory }: Props = $props();

  const isAlone = $derived(
    members.every(({ isSelf, presence }) => isSelf || presence === 'absent'),
  );
</script>

<div class="grow">
  <Lazy name="the Storage panel" load={() => import('./StorageView.svelte')}>
    {#snippet children({ default: StorageView })}
      <StorageView {server} {status} {isActive} {onhistory} />
    {/snippet}
  </Lazy>
</div>
<PersistenceNote startedEmpty={isFirstVisit && isAlone} />

<style>
  /* Pushes the note to the bottom, and lets the panel scroll when the list is long. */
  .grow {
    flex: 1 0 auto;
  }
</style>
