<!-- The bridges through which ZooKeeper clients on other machines use this room. -->
<script lang="ts">
  import Cable from '@lucide/svelte/icons/cable';
  import { onMount } from 'svelte';
  import type { RoomTab } from '../../../platform/browser/roomTab.ts';
  import type { Bridge } from '../../../room/membership/admin.ts';
  import ErrorText from '../../base/design/ErrorText.svelte';

  interface Props {
    server: RoomTab;
  }

  const { server }: Props = $props();

  let bridges: readonly Bridge[] = $state.raw([]);
  let error: string | null = $state(null);

  async function disconnect(bridge: Bridge): Promise<void> {
    error = await server.roomControl.sendAway(bridge);
  }

  onMount(() => {
    const update = (): void => {
      const current = server.roomControl.bridges;
      if (current.length > 0 || bridges.length > 0) bridges = current;
    };
    update();
    return server.onChange(update);
  });
</script>

{#if bridges.length > 0}
  <div class="small muted" data-testid="bridges">
    {#each bridges as bridge (bridge.tab)}
      <p>
        <Cable />
        ZooKeeper clients on <span translate="no">{bridge.host}</span> can use this room through a
        bridge.
        {#if server.right === 'control'}
          <button
            class="link"
            onclick={() => disconnect(bridge)}
            data-destructive
            data-testid="disconnect-bridge"
          >
            Disconnect
          </button>
        {/if}
      </p>
    {/each}
    {#if error !== null}<ErrorText>{error}</ErrorText>{/if}
  </div>
{/if}

<style>
  div {
    flex: none;
    max-height: 4.5rem;
    padding: 0 var(--space-4) var(--space-2);
    overflow-y: auto;
    overflow-wrap: anywhere;
    text-align: center;
  }
</style>
