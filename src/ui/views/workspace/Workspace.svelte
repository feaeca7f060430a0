<!--
  The layout of every page that shows a cluster: the headline, the cluster view and the logs in one panel, a second
  panel beside it, and the timeline below. Where space is short, the logs become a tab. A narrated replay takes the
  place of the cluster view and the logs.
-->
<script lang="ts">
  import { type Snippet, untrack } from 'svelte';
  import LoadError from '../../base/design/LoadError.svelte';
  import SplitView from '../../base/design/SplitView.svelte';
  import type { Tab } from '../../base/design/tab.ts';
  import TabStrip from '../../base/design/TabStrip.svelte';
  import { skipTarget } from '../../base/shell/skipTargets.svelte.ts';
  import TransactionLogs from '../logs/TransactionLogs.svelte';
  import { ReplayLoader } from '../replay/replayLoader.svelte.ts';
  import type { ClusterState } from '../../state/clusterState.svelte.ts';
  import { pageSize } from '../../base/util/pageSize.svelte.ts';

  interface Props {
    cluster: ClusterState;
    /** The `Headline`, and any notice below it. */
    headline: Snippet;
    /** The `ClusterView`. Rendered in a positioned flex column that takes the remaining height. */
    diagram: Snippet;
    timeline: Snippet;
    /** The tabs of the side panel. With an `aside`, they are below the cluster view instead. */
    tabs?: readonly Tab[];
    activeTab?: string | undefined;
    /** A card above the side panel. Where that panel is small or hidden, it is below the headline. */
    guide?: Snippet<[isBeside: boolean]> | undefined;
    /** A panel to the left of the cluster, such as a lesson's text. On a phone it joins the `tabs`, if there are any. */
    aside?: Snippet | undefined;
    /** The name of the `aside` as a tab. */
    asideLabel?: string;
    /** The `aside`'s initial share of the width. */
    asidePercent?: number;
    /** False if the events say nothing about transactions. */
    hasLogs?: boolean;
    /** Hides the side panel, so that the cluster and the logs fill the screen. */
    isMaximized?: boolean;
  }

  let {
    cluster,
    headline,
    diagram,
    timeline,
    tabs = [],
    activeTab = $bindable(),
    guide,
    aside,
    asideLabel = 'Task',
    asidePercent = 34,
    hasLogs = true,
    isMaximized = false,
  }: Props = $props();

  /** From this many voters on, their rows would leave too little height for the cluster view. */
  const MANY_VOTERS = 6;
  /** With more voters, the picture needs all of a small projector. */
  const FEW_VOTERS = 3;

  const loader = new ReplayLoader(() => cluster);
  const replay = $derived(loader.open);
  /** On a projector, a replay's picture gets the screen. */
  const isProjected = $derived(replay !== null && aside === undefined && pageSize.isOnProjector);
  /** Beside an `aside` there is no room for the list of steps. */
  const hasStepList = $derived(replay !== null && aside === undefined && !isProjected);
  const areLogsInTab = $derived(
    isMaximized
      ? pageSize.isShort && cluster.membership.voterCount > FEW_VOTERS
      : aside === undefined
        ? pageSize.isNarrow ||
          pageSize.isShort ||
          cluster.timeline.membership.voterCount >= MANY_VOTERS
        : tabs.length > 0,
  );
  /** A phone has no room for a third panel. */
  const isAsideInTab = $derived(aside !== undefined && tabs.length > 0 && pageSize.isNarrow);
  const hasAsidePanel = $derived(aside !== undefined && !isAsideInTab);
  const isGuideBeside = $derived(!pageSize.isNarrow && !isMaximized);
  const allTabs: readonly Tab[] = $derived([
    ...(isAsideInTab ? [{ id: 'task', label: asideLabel, content: asideContent }] : []),
    ...(hasLogs && areLogsInTab
      ? tabs.toSpliced(1, 0, { id: 'logs', label: 'Logs', content: logs })
      : tabs),
    ...(hasStepList ? [{ id: 'replay', label: 'Replay', content: steps }] : []),
  ]);

  $effect(() => {
    if (!hasStepList) return;
    const before = untrack(() => activeTab ?? tabs[0]?.id);
    activeTab = 'replay';
    return () => {
      if (activeTab === 'replay') activeTab = before;
    };
  });
</script>

{#snippet logs()}<TransactionLogs {cluster} isBare={isMaximized && pageSize.isShort} />{/snippet}

{#snippet steps()}
  {#if replay !== null}<replay.views.ReplaySteps
      player={replay.player}
      hasEvidence={pageSize.isNarrow}
    />{/if}
{/snippet}

{#snippet asideContent()}{@render aside?.()}{/snippet}

{#snippet tabStrip()}<TabStrip label="Details" tabs={allTabs} bind:active={activeTab} />{/snippet}

{#snippet clusterPanel()}
  <section
    class="panel cluster"
    aria-label="Cluster"
    tabindex="-1"
    {@attach skipTarget('Skip to the cluster')}
    data-testid="stage"
  >
    {#if replay !== null}<replay.views.ReplayBanner player={replay.player} />{/if}
    {@render headline()}
    {#if !isGuideBeside}<div class="guide">{@render guide?.(false)}</div>{/if}
    {#if loader.hasFailed}<LoadError />{/if}
    <div class={['diagram', { projected: isProjected }]}>
      {#if replay === null}{@render diagram()}{:else}<replay.views.ReplayDiagram
          player={replay.player}
        />{#if isProjected && replay.player.replay.voters.length <= FEW_VOTERS}<replay.views.ReplayEvidence
            player={replay.player}
            isBeside
          />{/if}{/if}
    </div>
    {#if replay !== null}
      {#if !pageSize.isNarrow && !isProjected}<replay.views.ReplayEvidence
          player={replay.player}
        />{/if}
      {#if !hasStepList}<replay.views.ReplayControls player={replay.player} />{/if}
    {:else if hasAsidePanel && allTabs.length > 0}
      <div class="below fixed">{@render tabStrip()}</div>
    {:else if hasLogs && !areLogsInTab}
      <div class="below">{@render logs()}</div>
    {/if}
  </section>
{/snippet}

{#snippet sidePanel()}
  <div class="column">
    {#if isGuideBeside}{@render guide?.(true)}{/if}
    <div
      class="panel side"
      tabindex="-1"
      {@attach !isMaximized && !isProjected && skipTarget('Skip to the side panel')}
    >
      {@render (hasAsidePanel ? asideContent : tabStrip)()}
      {#if replay !== null && hasStepList}
        <replay.views.ReplayControls player={replay.player}>
          {#if !pageSize.isTight && tabs.some(({ id }) => id === 'messages')}
            <button
              class="link"
              onclick={() => (activeTab = activeTab === 'replay' ? 'messages' : 'replay')}
            >
              {activeTab === 'replay' ? 'Show the messages' : 'Show the steps'}
            </button>
          {/if}
        </replay.views.ReplayControls>
      {/if}
    </div>
  </div>
{/snippet}

<div class={['workspace', { narrow: pageSize.isNarrow, maximized: isMaximized || isProjected }]}>
  {#if aside === undefined}
    <SplitView first={clusterPanel} second={sidePanel} firstPercent={65} />
  {:else if pageSize.isNarrow}
    <SplitView first={clusterPanel} second={sidePanel} firstPercent={52} />
  {:else}
    <SplitView first={sidePanel} second={clusterPanel} firstPercent={asidePercent} />
  {/if}
</div>
<div
  class="timeline"
  hidden={isProjected}
  tabindex="-1"
  {@attach !isProjected && skipTarget('Skip to the timeline')}
>
  {@render timeline()}
</div>

<style>
  .workspace {
    display: flex;
    flex: 1;
    min-height: 0;
    padding: var(--space-3);
  }

  /* The side panel stays in the page, and keeps what was typed into it. */
  .maximized > :global(.split > :not(:first-child)) {
    display: none;
  }

  [tabindex='-1'] {
    outline-offset: -2px;
  }

  .column {
    display: flex;
    flex-direction: column;
    gap: var(--space-3);
  }

  .side {
    flex: 1;
    min-height: 0;
  }

  .cluster {
    position: relative;
    container-type: inline-size;
  }

  .guide {
    flex: none;
  }

  .guide > :global(*) {
    margin: var(--space-1) var(--space-3);
  }

  .diagram,
  .below {
    position: relative;
    display: flex;
    flex-direction: column;
    min-height: 0;
  }

  .diagram {
    flex: 1;
  }

  .projected {
    flex-direction: row;
  }

  .below {
    flex: none;
    max-height: 40%;
    border-top: 1px solid var(--border);
  }

  .fixed {
    height: 13rem;
  }

  .timeline {
    flex: none;
    border-top: 1px solid var(--border);
    background: var(--surface);
  }

  .narrow {
    padding: 0;
  }

  .narrow .cluster {
    /* The pane's height is fractional, and would clip the last pixel of the cluster view. */
    padding-bottom: 1px;
    border: 0;
    border-radius: 0;
    background: none;
  }

  .narrow .side {
    border-width: 1px 0 0;
    border-radius: 1rem 1rem 0 0;
  }
</style>
