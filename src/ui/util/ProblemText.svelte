<!-- An error message, with the mark that all of them have. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import Icon from './Icon.svelte';

  interface Props {
    testid?: string;
    /** Whether screen readers read it as soon as it appears. */
    alert?: boolean;
    children: Snippet;
  }

  const { testid, alert = true, children }: Props = $props();
</script>

<p class="problem marked" role={alert ? 'alert' : undefined} data-testid={testid}>
  <Icon name="problem" />
  <span>{@render children()}</span>
</p>

<style>
  .problem {
    padding: var(--space-2) var(--space-3);
    border: 1px solid var(--danger);
    border-radius: var(--radius);
    background: var(--danger-soft);
  }
</style>
