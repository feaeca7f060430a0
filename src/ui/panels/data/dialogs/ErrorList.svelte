<!-- An error with a list of reasons, of which the first few are shown. -->
<script lang="ts">
  import ErrorText from '../../../base/design/ErrorText.svelte';

  interface Props {
    title: string;
    reasons: readonly string[];
    testid: string;
  }

  const { title, reasons, testid }: Props = $props();

  const MAX_SHOWN_COUNT = 10;
</script>

{#if reasons.length > 0}
  <ErrorText {testid}>
    <strong>{title}</strong>
    {#each reasons.slice(0, MAX_SHOWN_COUNT) as reason, index (index)}<p>{reason}</p>{/each}
    {#if reasons.length > MAX_SHOWN_COUNT}<p>… and {reasons.length - MAX_SHOWN_COUNT} more</p>{/if}
  </ErrorText>
{/if}
