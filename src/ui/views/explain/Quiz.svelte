<!-- Shows quiz questions over the cluster view, if the user has turned them on. Their code loads on demand. -->
<script lang="ts">
  import Lazy from '../../base/design/Lazy.svelte';
  import type { ClusterState } from '../../state/clusterState.svelte.ts';
  import { quizSetting } from './quizSetting.svelte.ts';

  interface Props {
    cluster: ClusterState;
  }

  const { cluster }: Props = $props();
</script>

{#if quizSetting.isOn}
  <Lazy name="the quiz" load={() => import('./QuizCard.svelte')}>
    {#snippet children({ default: QuizCard })}
      <QuizCard {cluster} />
    {/snippet}
  </Lazy>
{/if}
