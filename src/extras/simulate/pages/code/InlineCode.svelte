<!-- Text in which `backticks` mark code. It is never interpreted as HTML. -->
<script lang="ts">
  interface Props {
    text: string;
  }

  const { text }: Props = $props();
</script>

{#each text.split(/`([^`]+)`/) as part, index (index)}
  {#if index % 2 === 0}{part}{:else}<code translate="no">{part}</code>{/if}
{/each}
