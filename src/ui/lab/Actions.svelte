<!-- Buttons for the most common actions: crashing the leader, starting servers, and dividing and healing the network. -->
<script lang="ts">
  import { allSids, partition } from '../cluster/deedChoices.ts';
  import type { LabState } from './labState.svelte.ts';

  interface Props {
    lab: LabState;
  }

  const { lab }: Props = $props();
  const id = $props.id();

  const servers = $derived(lab.cluster.servers);
  const isAlone = $derived(servers.length === 1);
  const leader = $derived(
    servers.find(
      ({ state, presence }) => state === 'LEADING' || (isAlone && presence === 'here'),
    ) ?? null,
  );
  const down = $derived(
    servers.filter(({ presence }) => presence === 'crashed' || presence === 'closed'),
  );
  const sids = $derived(allSids(servers.length));
  const isWhole = $derived(
    sids.every((one) => sids.every((other) => lab.cluster.picture.cable(one, other) === 'open')),
  );

  /** The servers to cut off from the others. */
  let apart: readonly number[] = $state.raw([]);
  const together = $derived(sids.filter((sid) => !apart.includes(sid)));
  let parting: HTMLDivElement;

  function act(command: string): void {
    lab.executeAndPlay(command);
    parting.hidePopover();
  }

  const toggle = (sid: number): void => {
    apart = apart.includes(sid) ? apart.filter((each) => each !== sid) : [...apart, sid];
  };
</script>

<div class="row actions">
  {#if leader?.picture?.serving === true}
    <button class="primary" onclick={() => act(`crash ${leader.sid}`)} data-testid="crash-leader">
      Crash the {isAlone ? 'server' : 'leader'}
    </button>
  {:else if down.length < servers.length}
    <button disabled>{isAlone ? 'Starting' : 'Electing'} …</button>
  {/if}
  {#each down as { sid } (sid)}
    <button onclick={() => act(`start ${sid}`)} data-testid="start">Start {sid} again</button>
  {/each}
  {#if down.length > 1}
    <button
      title="All at the same moment"
      onclick={() => act(`start ${down.map(({ sid }) => sid).join(' ')}`)}
      data-testid="start-all"
    >
      Start all again
    </button>
  {/if}
  {#if !isWhole}
    <button onclick={() => act('heal')} data-testid="heal">Heal the network</button>
  {:else if sids.length > 1}
    <button
      popovertarget={id}
      onclick={() => (apart = leader === null ? [1] : [leader.sid])}
      data-testid="part"
    >
      Part network …
    </button>
  {/if}
</div>
<div {id} bind:this={parting} popover class="card" aria-label="Part the network">
  <p>Who is cut off from the others?</p>
  <div class="row">
    {#each sids as sid (sid)}
      <button aria-pressed={apart.includes(sid)} onclick={() => toggle(sid)}>{sid}</button>
    {/each}
  </div>
  <button
    class="primary"
    disabled={apart.length === 0 || together.length === 0}
    onclick={() => act(partition(apart, together))}
    data-testid="part-now"
  >
    Part: {apart.join(' ') || '…'} | {together.join(' ') || '…'}
  </button>
</div>

<style>
  .actions {
    /* Above the ring's labels, which may reach down here. */
    position: relative;
    z-index: 1;
    min-height: 2.75rem;
  }

  [popover] {
    width: min(22rem, 92vw);
    margin: auto;
    color: inherit;
  }

  [popover]:popover-open {
    display: grid;
    gap: var(--space-3);
  }
</style>
