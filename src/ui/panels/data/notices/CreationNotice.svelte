<!-- Says that a new znode waits for its commit, or what became of it. -->
<script lang="ts">
  import Notice from '../../../base/design/Notice.svelte';
  import type { Creation } from '../state/creation.svelte.ts';

  const { creation, ondismiss }: { creation: Creation; ondismiss?: () => void } = $props();
</script>

<Notice
  tone={creation.isProblem ? 'danger' : 'info'}
  ondismiss={creation.outcome.kind === 'waiting' ? undefined : ondismiss}
  data-testid={creation.isProblem ? 'problem' : 'creation'}
>
  {creation.outcome.text}
</Notice>
