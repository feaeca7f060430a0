<!-- A ZooKeeper term in a sentence. Clicking it opens its definition. -->
<script lang="ts">
  import { DEFINITIONS, type Term } from './glossary.ts';
  import Popover from './Popover.svelte';

  interface Props {
    term: Term;
    /** The term as it appears in the sentence, such as a plural. */
    text?: string;
  }

  const { term, text = term }: Props = $props();
</script>

<Popover label={term} width="19rem" testid="definition">
  {#snippet trigger(props)}<button {...props} class="link">{text}</button>{/snippet}
  <p>{DEFINITIONS[term]}</p>
</Popover>

<style>
  button.link {
    color: inherit;
    font-weight: inherit;
    text-decoration: underline dotted 1px var(--text-muted);
    text-underline-offset: 0.2em;
    cursor: help;
  }
</style>
