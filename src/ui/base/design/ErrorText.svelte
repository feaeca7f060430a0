<!-- An error message. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import Notice from './Notice.svelte';

  interface Props {
    testid?: string;
    /** Whether screen readers announce the error as soon as it appears. */
    alert?: boolean;
    ondismiss?: () => void;
    children: Snippet;
  }

  const { testid, alert = true, ondismiss, children }: Props = $props();
</script>

<Notice tone="danger" role={alert ? 'alert' : null} data-testid={testid} {ondismiss} {children} />
