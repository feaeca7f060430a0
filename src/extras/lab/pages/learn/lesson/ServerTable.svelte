<!-- Each server's copy of each znode, and its variables. Uncommitted data has a dashed outline, and lost data is struck out. -->
<script lang="ts">
  import Eye from '@lucide/svelte/icons/eye';
  import type { SceneSnapshot, ZnodeCopy } from '../../../scenes/snapshots.ts';
  import type { Highlight } from '../../../../../ui/state/clusterState.svelte.ts';

  interface Props {
    snapshot: SceneSnapshot;
    hasData: boolean;
    variables: readonly string[];
    highlight: Highlight;
  }

  const { snapshot, hasData, variables, highlight }: Props = $props();

  const { servers, clients } = $derived(snapshot);
  /** A znode that every server has deleted is no longer listed, unless a client still watches it. */
  const znodes = $derived(
    (hasData ? snapshot.znodes : []).filter(
      ({ path, copies }) =>
        copies.some(({ data, logged, lost }) => (data ?? logged ?? lost) !== null) ||
        clients.some(({ watches }) => watches.includes(path)),
    ),
  );
  const title = $derived.by(() => {
    if (!hasData) return 'Variables';
    return variables.length > 0 ? 'State' : 'Znodes';
  });
</script>

{#snippet copy({ data, logged, isUncommitted, lost }: ZnodeCopy, isDown: boolean)}
  {#if data !== null && logged === null && isUncommitted}
    <span class="logged uncommitted">
      <span class="mono" translate="no">{data}</span> uncommitted
    </span>
  {:else if data !== null}
    {#key data}<span class="value mono" translate="no">{data}</span>{/key}
  {:else if logged === null && lost === null}
    <span class="muted">{isDown ? 'down' : 'none'}</span>
  {/if}
  {#if logged !== null}
    <span class={['logged', { uncommitted: isUncommitted }]}>
      <span class="mono" translate="no">{logged.data ?? 'delete'}</span> on disk
    </span>
  {/if}
  {#if lost !== null}
    <span class="tag danger" data-testid="lost-data">
      <del class="mono" translate="no">{lost}</del> lost
    </span>
  {/if}
{/snippet}

<!-- svelte-ignore a11y_no_noninteractive_tabindex (A keyboard must be able to scroll it.) -->
<div class="frame" role="region" aria-label={title} tabindex="0">
  <table>
    <thead>
      <tr>
        <th scope="col" class="title">{title}</th>
        {#each servers as { sid } (sid)}<th scope="col">Server {sid}</th>{/each}
      </tr>
    </thead>
    <tbody>
      {#each znodes as { path, owner, copies } (path)}
        <tr class={{ mentioned: highlight.paths?.includes(path) }} data-path={path}>
          <th scope="row">
            <code translate="no">{path}</code>
            {#if owner !== null}<span class="tag">ephemeral: {owner}</span>{/if}
            {#each clients.filter(({ watches }) => watches.includes(path)) as { name } (name)}
              <span class="tag accent"><Eye /> {name}’s watch</span>
            {/each}
          </th>
          {#each servers as { sid, isDown, isServing }, index (sid)}
            {const each = $derived(copies[index])}
            <td class={{ muted: !isServing }}>
              {#if each !== undefined}{@render copy(each, isDown)}{/if}
            </td>
          {/each}
        </tr>
      {:else}
        {#if hasData}
          <tr>
            <td class="muted" colspan={servers.length + 1}>No znodes</td>
          </tr>
        {/if}
      {/each}
      {#each variables as name, index (index)}
        <tr data-variable={name}>
          <th scope="row"><code translate="no">{name}</code></th>
          {#each servers as { sid, variables: values } (sid)}
            {const value = $derived(values.get(name) ?? '–')}
            <td>
              {#key value}<span class="value mono" translate="no">{value}</span>{/key}
            </td>
          {/each}
        </tr>
      {/each}
    </tbody>
  </table>
</div>

<style>
  .frame {
    max-width: 100%;
    max-height: 11rem;
    margin-left: -0.375rem;
    overflow: auto;
  }

  table {
    width: auto;
    white-space: nowrap;
  }

  th,
  td {
    height: 1.5rem;
    padding: 0 0.625rem 0 0.375rem;
    font-weight: 400;
  }

  thead th {
    border: 0;
    vertical-align: top;
  }

  .title {
    color: var(--text);
    font-size: var(--text-md);
    font-weight: 650;
  }

  code,
  .value {
    font-size: var(--text-sm);
  }

  .value {
    border-radius: 0.125rem;
    font-weight: 600;
    animation: changed 1.2s ease-out;
  }

  .muted .value {
    font-weight: 400;
  }

  .logged {
    padding: 0 0.3125rem;
    border: 1px solid var(--text-muted);
    border-radius: 0.3125rem;
    font-size: var(--text-xs);
  }

  .uncommitted {
    border-style: dashed;
  }

  .mentioned > * {
    background: var(--accent-soft);
  }

  .mentioned > :first-child {
    border-radius: 0.375rem 0 0 0.375rem;
  }

  .mentioned > :last-child {
    border-radius: 0 0.375rem 0.375rem 0;
  }

  @container (width < 30rem) {
    .frame {
      max-height: 7.5rem;
    }

    th,
    td {
      padding-inline: 0.1875rem;
    }

    tbody,
    .logged {
      white-space: normal;
    }

    .logged {
      display: inline-block;
      padding-inline: 0.125rem;
      line-height: 1.2;
    }
  }

  @keyframes changed {
    from {
      color: var(--accent);
    }
  }
</style>
