<!-- Says that a new znode waits for its commit, or what became of it. -->
<script lang="ts">
  import Notice from '../../../base/design/Notice.svelte';
  import type { Creation } from '../state/creation.svelte.ts';
  import type { TreeState } from '../state/treeState.svelte.ts';
  import SignInOffer from './SignInOffer.svelte';

  interface Props {
    tree: TreeState;
    creation: Creation;
    ondismiss?: () => void;
  }

  const { tree, creation, ondismiss }: Props = $props();
</script>

<Notice
  tone={creation.isProblem ? 'danger' : 'info'}
  ondismiss={creation.outcome.kind === 'waiting' ? undefined : ondismiss}
  data-testid={creation.isProblem ? 'problem' : 'creation'}
>
  {creation.outcome.text}
  {#if creation.outcome.needsSignIn}<SignInOffer {tree} />{/if}
</Notice>
