<!-- Text in which each ZooKeeper term can be clicked to open its definition. -->
<script lang="ts">
  import { splitAtTerms } from './glossary.ts';
  import GlossaryTerm from './GlossaryTerm.svelte';

  interface Props {
    text: string;
  }

  const { text }: Props = $props();
</script>

{#each splitAtTerms(text) as part, index (index)}
  {#if part.term === null}{part.text}{:else}<GlossaryTerm term={part.term} text={part.text} />{/if}
{/each}
