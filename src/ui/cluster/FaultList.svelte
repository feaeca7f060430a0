<!-- What is broken in the room, who did it, and when it ends. This tab's own server can be mended here at any time. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { formatRoomFault } from '../../room/session/faultText.ts';
  import type { ControlAdmin, RoomFault } from '../../room/membership/admin.ts';

  interface Props {
    faults: readonly RoomFault[];
    control: ControlAdmin;
    /** This tab's server. */
    sid: number;
    mayHeal: boolean;
    refusal: string | null;
  }

  const { faults, control, sid, mayHeal, refusal }: Props = $props();

  let nowMs = $state(Date.now());

  onMount(() => {
    const timer = setInterval(() => (nowMs = Date.now()), 1_000);
    return () => clearInterval(timer);
  });
</script>

{#if refusal !== null}<p class="problem" role="alert" data-testid="fault-refused">{refusal}</p>{/if}
{#if faults.length > 0}
  <div class="row faults" data-testid="faults">
    <ul>
      {#each faults as fault (`${fault.server} ${fault.part}`)}
        <li>{formatRoomFault(fault, nowMs)}</li>
      {/each}
    </ul>
    {#if faults.some(({ server }) => server === sid)}
      <button onclick={() => control.endOwnFaults()} data-testid="mend-own">
        Mend this server
      </button>
    {/if}
    {#if mayHeal}
      <button onclick={() => void control.fault('heal')} data-testid="heal">Heal all</button>
    {/if}
  </div>
{/if}

<style>
  .faults {
    justify-content: space-between;
    max-height: 7rem;
    overflow-y: auto;
    color: var(--danger);
    font-size: var(--text-sm);
  }

  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }
</style>
