<!-- The programs that open this room to ZooKeeper clients on their machines. -->
<script lang="ts">
  import type { Bridge, ControlAdmin } from '../../room/membership/admin.ts';

  interface Props {
    bridges: readonly Bridge[];
    control: ControlAdmin;
    maySendAway: boolean;
  }

  const { bridges, control, maySendAway }: Props = $props();

  /** Why a bridge did not go. */
  let refusal: string | null = $state(null);

  async function sendAway(bridge: Bridge): Promise<void> {
    refusal = await control.sendAway(bridge);
  }
</script>

<ul class="muted" data-testid="bridges">
  {#each bridges as bridge (bridge.tab)}
    <li class="row">
      ZooKeeper clients on {bridge.host} use this room through a bridge.
      {#if maySendAway}
        <button onclick={() => void sendAway(bridge)} data-testid="send-away">Disconnect</button>
      {/if}
    </li>
  {/each}
</ul>
{#if refusal !== null}<p class="problem" role="alert">{refusal}</p>{/if}

<style>
  ul {
    margin: 0;
    padding: 0;
    font-size: var(--text-sm);
    list-style: none;
  }

  li {
    justify-content: space-between;
  }
</style>
