<!-- The clients, each as a pill with a line to its server. -->
<script lang="ts">
  import Lock from '@lucide/svelte/icons/lock';
  import TimeoutRing from '../../base/design/TimeoutRing.svelte';
  import { angleOf, boxAt, boxStyle, distance, pointAt } from './geometry.ts';
  import type { Layout } from './layout.ts';
  import type { ClientMark } from './types.ts';

  interface Props {
    clients: readonly ClientMark[];
    layout: Layout;
    highlighted: readonly string[];
    now: () => number;
  }

  const { clients, layout, highlighted, now }: Props = $props();
</script>

{#each
  clients as {
    id,
    label,
    server: sid,
    isConnected,
    status,
    isFailed,
    timeout,
    colour,
    hasLock,
  } (id)
}
  {const box = $derived(layout.clients.boxes.get(id))}
  {const server = $derived(layout.servers.find((each) => each.sid === sid))}
  {const shape = $derived(
    colour !== undefined && layout.clients.shape === 'stacked' ? 'name' : layout.clients.shape,
  )}
  {#if box !== undefined && server !== undefined}
    {const size = $derived({ width: distance(box, server), height: 0 })}
    <span
      class={['line', { broken: !isConnected }]}
      style={boxStyle(boxAt(pointAt([box, server], 0.5), size))}
      style:rotate="{angleOf([box, server])}rad"
    ></span>
  {/if}
  <div
    class={box === undefined ? 'visually-hidden' : 'slot'}
    style={box === undefined ? null : boxStyle(box)}
  >
    <p
      class={[
        shape,
        {
          worker: colour !== undefined,
          holder: hasLock,
          failed: isFailed,
          highlight: highlighted.includes(id),
        },
      ]}
      title={status === null ? `Sessions on server ${sid}, apart from the tabs’ own` : status}
      data-testid={status === null ? 'client-count' : 'client-mark'}
      data-name={status === null ? null : id}
      data-sid={sid}
    >
      {#if colour !== undefined}<span class="colour" style:background={colour}></span>{/if}
      <b class="truncate" translate={status === null ? null : 'no'}>{label}</b>
      {#if hasLock}
        <span class="lock" role="img" aria-label="holds the lock"><Lock /></span>
      {/if}
      {#if status}
        <span class={shape === 'name' || timeout ? 'visually-hidden' : 'status truncate'}>
          {status}
        </span>
      {/if}
      {#if timeout !== undefined}
        <span class="timeout">
          <TimeoutRing
            {...timeout}
            {now}
            label="Session timeout"
            caption={shape === 'name' ? '' : 'expires in'}
          />
        </span>
      {/if}
    </p>
    <span class="visually-hidden">
      {isConnected ? `connected to server ${sid}` : 'not connected'}
    </span>
  </div>
{/each}

<style>
  .line {
    position: absolute;
    border-top: 0.08rem solid var(--wire);
    pointer-events: none;
  }

  .broken {
    border-top-style: dashed;
  }

  .slot {
    position: absolute;
    z-index: 1;
    display: flex;
    align-items: center;
    justify-content: center;
    pointer-events: none;
  }

  p {
    display: flex;
    align-items: center;
    min-width: 0;
    min-height: 1.625rem;
    margin: 0;
    padding: 0 0.625rem;
    border: 1px solid var(--border);
    border-radius: 0.8125rem;
    background: var(--surface);
    box-shadow: var(--shadow);
    font-size: 0.78rem;
    pointer-events: auto;
  }

  b {
    flex: none;
    max-width: 100%;
    font-weight: 600;
  }

  .status {
    max-width: 100%;
    color: var(--text-muted);
  }

  .wide .status::before {
    content: '·';
    margin: 0 0.25rem;
  }

  .stacked:has(.status, .timeout) {
    flex-direction: column;
    padding: 0.125rem 0.375rem;
    font-size: var(--text-xs);
    line-height: 1rem;
  }

  .timeout {
    display: flex;
  }

  :not(.stacked) > .timeout {
    margin-left: 0.375rem;
  }

  .worker.wide {
    font-size: var(--text-md);
  }

  .holder {
    border-color: var(--accent);
    background: var(--accent-soft);
  }

  .colour {
    flex: none;
    width: 1.125rem;
    height: 1.125rem;
    margin: 0 0.25rem 0 -0.4375rem;
    border-radius: 50%;
  }

  .lock {
    display: flex;
    margin-left: 0.25rem;
  }

  .failed {
    border-color: var(--danger);
    background: var(--danger-soft);
    color: var(--danger);
  }

  .failed .status {
    color: inherit;
  }
</style>
