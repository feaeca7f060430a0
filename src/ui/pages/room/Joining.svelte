<!-- Shown while this tab joins a room. If that takes too long, names the likely cause and offers a retry. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import Notice from '../../base/design/Notice.svelte';
  import AppShell from '../../base/shell/AppShell.svelte';
  import RoomPlaceholder from './RoomPlaceholder.svelte';

  interface Props {
    voterCount: number;
  }

  const { voterCount }: Props = $props();

  /** Joining takes up to five seconds on a busy machine, and five more if the room server does not answer. */
  const SLOW_MS = 20_000;
  const MESSAGE = { title: 'Joining the room.', detail: 'Looking for the room’s other tabs…' };

  let isSlow = $state(false);

  onMount(() => {
    const timer = setTimeout(() => (isSlow = true), SLOW_MS);
    return () => clearTimeout(timer);
  });
</script>

<AppShell page="room" heading="Room" keepsOpen fillsWindow>
  <RoomPlaceholder message={MESSAGE} {voterCount}>
    {#if isSlow}
      <div class="padded">
        <Notice tone="danger" data-testid="joining-long">
          This is taking too long. The browser is very busy or cannot open its storage. Close any
          unresponsive tabs of this room and try again, or restart the browser.
          {#snippet actions()}
            <button class="small" onclick={() => location.reload()}>Try again</button>
          {/snippet}
        </Notice>
      </div>
    {/if}
  </RoomPlaceholder>
</AppShell>
