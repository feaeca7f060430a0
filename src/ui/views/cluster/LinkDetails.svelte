<!-- Explains a peer link: what carries it and the ZooKeeper connections on it. Also offers its faults. -->
<script lang="ts">
  import Dialog from '../../base/design/Dialog.svelte';
  import type { ClusterState } from '../../state/clusterState.svelte.ts';
  import { linkFaults } from './linkFaults.ts';
  import type { DirectionOf } from '../../../events/narration/index.ts';
  import { describeConnections, describeTransport } from './peerLinks.ts';
  import type { FaultControls } from './types.ts';

  interface Props {
    cluster: ClusterState;
    low: number;
    high: number;
    directionOf: DirectionOf;
    controls: FaultControls | null;
    onclose: () => void;
  }

  const { cluster, low, high, directionOf, controls, onclose }: Props = $props();

  const directions = $derived([[low, high] as const, [high, low] as const]);
</script>

<Dialog title="Link between servers {low} and {high}" {onclose} testid="link-details">
  <p class="summary">
    {describeTransport(cluster.picture.links.between(low, high), cluster.scene)}
  </p>
  {#each directions as [from, to] (from)}
    {#if directionOf(from, to) === 'held'}
      <p class="error">Messages from server {from} to server {to} are held until it is healed.</p>
    {:else if directionOf(from, to) === 'slow'}
      <p class="error">Messages from server {from} to server {to} are delayed.</p>
    {/if}
  {/each}
  {#each describeConnections(cluster.picture, low, high) as { name, isOpen, sentences } (name)}
    <section>
      <h3>
        {name}
        <!-- Text logs do not say reliably which connections are open. -->
        {#if cluster.scene !== 'logs'}
          <span class={['tag', { accent: isOpen }]}>{isOpen ? 'open' : 'not open'}</span>
        {/if}
      </h3>
      {#each sentences as sentence (sentence)}<p class="muted">{sentence}</p>{/each}
    </section>
  {/each}
  {#if controls !== null}
    <section>
      <h3>Faults</h3>
      <p class="muted">
        A cut link holds its messages back. They arrive in order when it heals, unless the
        connection has closed by then.
      </p>
      <div class="row">
        {#each linkFaults(low, high, directionOf) as { label, description, fault } (label)}
          <button
            class={{ primary: fault.verb === 'release' }}
            title={description}
            data-destructive={fault.verb === 'release' ? undefined : ''}
            onclick={() => {
              controls.inject(fault);
              onclose();
            }}
          >
            {label}
          </button>
        {/each}
      </div>
    </section>
  {/if}
</Dialog>

<style>
  .summary {
    font-size: var(--text-prose);
  }

  section {
    display: grid;
    gap: 0.375rem;
    padding-top: var(--space-3);
    border-top: 1px solid var(--border);
  }

  h3 {
    display: flex;
    gap: var(--space-2);
    align-items: center;
    font-size: var(--text-md);
  }
</style>
