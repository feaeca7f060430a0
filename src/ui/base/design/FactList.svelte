<!-- A list of names and values, such as a znode’s stat, in as many columns as fit. -->
<script lang="ts">
  import GlossaryTerm from './GlossaryTerm.svelte';
  import { findTerm } from './glossary.ts';

  interface Props {
    facts: readonly (readonly [name: string, value: string])[];
    /** The list's test id. Each value gets the test id `<testId>-<name>`. */
    testId?: string | null;
  }

  const { facts, testId = null }: Props = $props();
</script>

<div class="facts">
  <dl data-testid={testId}>
    {#each facts as [name, value] (name)}
      {const term = $derived(findTerm(name))}
      <div>
        <dt>
          {#if term === null}{name}{:else}<GlossaryTerm {term} text={name} />{/if}
        </dt>
        <dd class="mono" translate="no" data-testid={testId === null ? null : `${testId}-${name}`}>
          {value}
        </dd>
      </div>
    {/each}
  </dl>
</div>

<style>
  .facts {
    container-type: inline-size;
  }

  dl {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(10.5rem, 1fr));
    gap: var(--space-2);
    margin: 0;
    font-size: var(--text-sm);
  }

  dt {
    color: var(--text-muted);
  }

  dd {
    margin: 0;
    overflow-wrap: anywhere;
  }

  @container (width < 22rem) {
    dl {
      grid-template-columns: minmax(0, 1fr);
      gap: 0;
    }

    dl > div {
      display: flex;
      gap: var(--space-2);
      justify-content: space-between;
      padding-block: 0.15rem;
    }

    dd {
      text-align: end;
    }
  }
</style>
