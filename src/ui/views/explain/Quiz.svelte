<!-- Shows quiz questions over the cluster view, if the user has turned them on. Their code loads on demand. -->
<script lang="ts">
  import LoadError from '../../base/design/LoadError.svelte';
  import type { ClusterState } from '../../state/clusterState.svelte.ts';
  import { quizSetting } from './quizSetting.svelte.ts';

  interface Props {
    cluster: ClusterState;
  }

  const { cluster }: Props = $props();
</script>

{#if quizSetting.isOn}
  {#await import('./QuizCard.svelte') then { default: QuizCard }}
    <QuizCard {cluster} />
  {:catch}
    <LoadError />
  {/await}
{/if}
