<!--
  Asks which servers to cut off from the others. This dialog is the keyboard alternative to dragging
  a line.
-->
<script lang="ts">
  import type { Fault } from '../../../core/ports/command.ts';
  import Dialog from '../../base/design/Dialog.svelte';
  import { describePartition } from './faults.ts';

  interface Props {
    sids: readonly number[];
    /** The server that is selected at first. */
    first: number;
    isRoom: boolean;
    inject: (fault: Fault) => void;
    onclose: () => void;
  }

  const { sids, first, isRoom, inject, onclose }: Props = $props();

  let toggled: readonly number[] = $state.raw([]);

  const isolated = $derived(sids.filter((sid) => (sid === first) !== toggled.includes(sid)));
  const others = $derived(sids.filter((sid) => !isolated.includes(sid)));
  const isValid = $derived(isolated.length > 0 && others.length > 0);

  function toggle(sid: number): void {
    toggled = toggled.includes(sid) ? toggled.filter((each) => each !== sid) : [...toggled, sid];
  }

  function confirm(): void {
    inject({ verb: 'partition', groups: [isolated, others] });
    onclose();
  }
</script>

<Dialog title="Partition the network" {onclose}>
  <p>Which servers do you want to cut off?</p>
  <div class="row">
    {#each sids as sid (sid)}
      <button aria-pressed={isolated.includes(sid)} onclick={() => toggle(sid)}>
        Server {sid}
      </button>
    {/each}
  </div>
  <p class="muted" role="status">
    {isValid ? describePartition(isolated, others, isRoom) : 'Each side needs at least one server.'}
  </p>
  {#snippet footer()}
    <span class="grow muted small">You can also drag a line between the servers.</span>
    <button
      class="primary"
      disabled={!isValid}
      onclick={confirm}
      data-destructive
      data-testid="partition-confirm"
    >
      Partition
    </button>
  {/snippet}
</Dialog>
