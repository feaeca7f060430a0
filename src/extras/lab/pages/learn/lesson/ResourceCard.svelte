<!-- The job or file outside ZooKeeper that a lock is meant to protect, and what each client has done to it. -->
<script lang="ts">
  import Briefcase from '@lucide/svelte/icons/briefcase';
  import FileText from '@lucide/svelte/icons/file-text';
  import type { Resource, ResourceUse } from '../../../scenes/resource.ts';
  import Zxid from '../../../../../ui/base/design/Zxid.svelte';

  interface Props {
    resource: Resource;
    /** Fits the card into a line or two, for a phone. */
    isCompact?: boolean;
  }

  const { resource, isCompact = false }: Props = $props();

  const isDamaged = $derived(
    resource.uses.some(({ result }) => result === 'lost' || result === 'duplicate'),
  );

  function describeUse({ kind }: Resource, { client, result }: ResourceUse): string {
    if (kind === 'job') return result === 'done' ? `Run by ${client}` : `Run again by ${client}`;
    return result === 'rejected' ? `Rejected ${client}’s write` : `Written by ${client}`;
  }
</script>

<section
  class={{ isDamaged, isCompact }}
  aria-label="Outside ZooKeeper"
  data-testid="lesson-resource"
>
  <h2>Outside ZooKeeper</h2>
  <p>
    {#if resource.kind === 'job'}<Briefcase />{:else}<FileText />{/if}
    <strong>{resource.name}</strong>
    {#if resource.kind === 'fencedFile'}<span class="tag accent">checks tokens</span>{/if}
  </p>
  {#each resource.uses as use, index (index)}
    <p class={{ error: use.result === 'lost' || use.result === 'duplicate' }}>
      {#if use.result === 'lost'}
        <del>{describeUse(resource, use)}</del> <span class="tag danger">lost</span>
      {:else}
        {describeUse(resource, use)}
      {/if}
      {#if resource.kind === 'fencedFile' && use.token !== null}<Zxid value={use.token} />{/if}
    </p>
  {:else}
    <p class="muted">{resource.kind === 'job' ? 'Not run yet' : 'Not written yet'}</p>
  {/each}
</section>

<style>
  section {
    display: grid;
    gap: 0.35em;
    padding: 0.75em 1em;
    border: 2px solid var(--accent);
    border-radius: var(--radius-lg);
    background: var(--surface);
    box-shadow: var(--shadow);
  }

  .isCompact {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--space-2);
    align-items: center;
    margin: var(--space-1) var(--space-3);
    padding: 0.125rem var(--space-2);
    font-size: var(--text-sm);
  }

  .isDamaged {
    border-color: var(--danger);
  }

  h2 {
    color: var(--text-muted);
    font-size: var(--text-sm);
    font-weight: 550;
  }

  p {
    display: flex;
    flex-wrap: wrap;
    gap: 0 0.375rem;
    align-items: center;
    overflow-wrap: anywhere;
  }

  strong {
    font-size: 1.15em;
  }
</style>
