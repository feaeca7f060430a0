<!-- A text in which the most important words can be clicked for an explanation. -->
<script lang="ts">
  import ExplainedWord from './ExplainedWord.svelte';
  import { explainedParts } from './words.ts';

  interface Props {
    text: string;
  }

  const { text }: Props = $props();
</script>

{#each explainedParts(text) as part, index (index)}{#if part.word === null}{part.text}{:else}<ExplainedWord
      word={part.word}
      text={part.text}
    />{/if}{/each}
