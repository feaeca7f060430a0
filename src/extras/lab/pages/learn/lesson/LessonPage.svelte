<!-- A lesson: its text beside the cluster, with the data and the logs that the text talks about. -->
<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import { innerHeight, innerWidth } from 'svelte/reactivity/window';
  import type { Lesson } from '../../../lessons/lesson.ts';
  import { findFocus } from '../../../lessons/mentions.ts';
  import { isHypothetical, NOT_ZOOKEEPER } from '../../../lessons/prompts.ts';
  import { describeDisabledRule } from '../../../rules/rules.ts';
  import type { SeatActionOf } from '../../../../../ui/views/cluster/types.ts';
  import Headline from '../../../../../ui/views/headline/Headline.svelte';
  import type { HeadlineMessage } from '../../../../../events/narration/index.ts';
  import ProcessorChain from '../../../../../ui/views/inside/ProcessorChain.svelte';
  import LabCluster from '../../lab/LabCluster.svelte';
  import { startLabWorker } from '../../lab/startLabWorker.ts';
  import TransactionLogs from '../../../../../ui/views/logs/TransactionLogs.svelte';
  import AppShell from '../../../../../ui/base/shell/AppShell.svelte';
  import TimelineBar from '../../../../../ui/views/timeline/TimelineBar.svelte';
  import { pageSize } from '../../../../../ui/base/util/pageSize.svelte.ts';
  import Workspace from '../../../../../ui/views/workspace/Workspace.svelte';
  import type { LessonInChapter } from '../course.ts';
  import OpenInLab from '../OpenInLab.svelte';
  import { progress } from '../progress.svelte.ts';
  import { startLab } from '../startLab.ts';
  import LessonPanel from './LessonPanel.svelte';
  import { LessonState } from './lessonState.svelte.ts';
  import { describeLock } from './lockHeadline.ts';
  import ResourceCard from './ResourceCard.svelte';
  import StateBoard from './StateBoard.svelte';

  interface Props {
    lesson: Lesson;
    /** Null for a lesson from a file or a link. */
    entry: LessonInChapter | null;
    /** The fragment of the lesson's first step. */
    fragment: string;
    stepIndex: number;
    isEmbedded: boolean;
  }

  const { lesson, entry, fragment, stepIndex, isEmbedded }: Props = $props();

  /**
   * The window height needed to show the logs below the cluster is this base, plus `VOTER_REM` for
   * each voter. Each voter adds a row of the logs and enlarges the diagram.
   */
  const LOGS_BASE_REM = 23;
  const VOTER_REM = 3;
  /** The window size that a processor chain needs below the cluster. */
  const CHAIN_REM = { width: 75, height: 42 };

  const lab = startLab(null);
  const tasks = startLabWorker();
  onDestroy(() => tasks.end());

  // The props are read only once, because the Learn page mounts a new component for each lesson.
  const reader = untrack(() => {
    const state = new LessonState(
      lesson,
      lab,
      (script) => tasks.answer(tasks.remote.playScenes(script)),
      stepIndex,
    );
    if (entry === null) void state.checkScripts();
    return state;
  });

  const cluster = $derived(lab.cluster);
  const stepFragment = $derived(
    reader.stepIndex === 0 ? fragment : `${fragment}&step=${reader.stepIndex + 1}`,
  );
  const resource = $derived(reader.snapshot?.resource ?? null);
  const withoutRule = $derived(lab.run.setup.withoutRule);
  const hasLogs = $derived(reader.step?.views.includes('logs') === true);
  const areLogsInPanel = $derived(
    pageSize.isNarrow ||
      (innerHeight.current ?? 0) / pageSize.rem <
        LOGS_BASE_REM + VOTER_REM * lab.run.setup.participantCount,
  );
  const isChainInPanel = $derived(
    (innerWidth.current ?? 0) / pageSize.rem < CHAIN_REM.width ||
      (innerHeight.current ?? 0) / pageSize.rem < CHAIN_REM.height,
  );
  const message = $derived.by((): HeadlineMessage | null => {
    const { scene, error, answer } = reader;
    if (scene === null) {
      return { title: error === null ? 'Starting the servers…' : 'This run cannot be played.' };
    }
    // The usual headline, such as "Server 3 has lost its quorum", would answer the question.
    if (reader.needsAnswer) return { title: 'What do you expect?' };
    if (answer !== null && isHypothetical(answer)) return { title: NOT_ZOOKEEPER, tone: 'danger' };
    const title = reader.snapshot && describeLock(reader.snapshot);
    return title === null ? null : { title };
  });
  /**
   * On a phone, the timeline is hidden during a question, so that the question and the picture fit on the screen
   * together.
   */
  const hasTimeline = $derived(!pageSize.isNarrow || reader.step?.question === null);

  let panel: LessonPanel | undefined = $state();

  const promptOf: SeatActionOf = ({ sid }) => {
    const card = reader.prompt?.card;
    if (card?.sid !== sid || reader.isShowingAnswer || reader.isMoving || reader.isRewound)
      return null;
    const onselect = (): void => void panel?.move('next');
    return { label: card.label, isPrimary: true, testid: 'lesson-fault', onselect };
  };

  /**
   * Replaces a leader's state line while a question is open. The usual line says how many ACKs the leader still
   * needs, which would answer some questions.
   */
  function linesOf(sid: number): readonly string[] {
    const server = cluster.servers.find((each) => each.sid === sid);
    const isLeading = server?.state === 'LEADING' && server.picture?.serving === true;
    return reader.needsAnswer && isLeading ? [`leads epoch ${server.epoch}`] : [];
  }

  $effect.pre(() => {
    const isStill = !reader.isMoving && !reader.isRewound;
    const text = (reader.isShowingAnswer ? reader.answer?.explanation : reader.step?.text) ?? [];
    cluster.hasPlainLinks = entry?.chapter.hidesLeftovers === true;
    cluster.focus =
      isStill && entry?.chapter.hidesLeftovers === true ? findFocus(text.join(' ')) : null;
  });

  $effect(() =>
    history.replaceState(null, '', isEmbedded ? `${stepFragment}&embed` : stepFragment),
  );

  $effect(() => {
    if (reader.isOver && entry !== null && !isEmbedded) progress.finishLesson(entry.id);
  });
</script>

<svelte:head>
  <title>{lesson.title} · Tabkeeper</title>
</svelte:head>

{#snippet board(part: 'servers' | 'clients' | 'all')}
  {#if reader.snapshot !== null && reader.step !== undefined}
    <StateBoard
      snapshot={reader.snapshot}
      step={reader.step}
      highlight={cluster.highlight}
      {part}
    />
  {/if}
{/snippet}

{#snippet chain()}
  {const server = $derived(
    reader.snapshot?.servers.find(({ sid }) => sid === reader.step?.chainSid),
  )}
  {#if server?.processors}
    <section class="chain">
      <h2>Inside server {server.sid} ({server.processors.mode})</h2>
      <ProcessorChain queues={server.processors} isCompact />
    </section>
  {/if}
{/snippet}

<AppShell page="learn" fillsWindow {isEmbedded}>
  {#snippet actions()}<OpenInLab {lab} isDisabled={reader.scene === null} />{/snippet}
  <Workspace {cluster} hasLogs={hasLogs && !areLogsInPanel}>
    {#snippet aside()}
      <LessonPanel bind:this={panel} {lesson} {entry} {reader} {stepFragment} {isEmbedded}>
        {#if pageSize.isNarrow}{@render board('clients')}{/if}
        {#if isChainInPanel}{@render chain()}{/if}
        {#if hasLogs && areLogsInPanel}
          <div class="logs"><TransactionLogs {cluster} /></div>
        {/if}
      </LessonPanel>
    {/snippet}
    {#snippet headline()}
      <!-- The step's text describes the picture. The headline's second sentence would give away the answers. -->
      <Headline {cluster} {message} isBrief />
    {/snippet}
    {#snippet diagram()}
      {#if reader.scene !== null && withoutRule !== null}
        <p class="tag danger" data-testid="rule-off">{describeDisabledRule(withoutRule)}</p>
      {/if}
      <div class={['picture', { loading: reader.scene === null }]}>
        <div class="cluster"><LabCluster {lab} controls="none" {promptOf} {linesOf} /></div>
        {#if resource !== null && !pageSize.isNarrow}
          <div class="resource">
            <ResourceCard {resource} />
          </div>
        {/if}
      </div>
      {#if resource !== null && pageSize.isNarrow}<ResourceCard {resource} isCompact />{/if}
      {#if !isChainInPanel}{@render chain()}{/if}
      {@render board(pageSize.isNarrow ? 'servers' : 'all')}
    {/snippet}
    {#snippet timeline()}
      <!-- The timeline is hidden and not removed, because it drives the animation. -->
      <div hidden={!hasTimeline}>
        <TimelineBar
          {cluster}
          time={reader.controls}
          range={reader.scene ?? { fromMs: 0, toMs: 0 }}
        />
      </div>
    {/snippet}
  </Workspace>
</AppShell>

<style>
  .cluster,
  .logs {
    position: relative;
    display: flex;
    flex-direction: column;
    min-height: 0;
  }

  .cluster {
    flex: 1;
    min-width: 0;
  }

  .cluster :global(.highlight) {
    outline-width: 2px;
    outline-offset: 1px;
  }

  .resource {
    flex: 0 0 min(14rem, 30%);
    align-self: center;
    margin-right: var(--space-6);
    font-size: var(--text-prose);
  }

  .picture {
    position: relative;
    display: flex;
    flex: 1;
    min-height: var(--diagram-min);
    margin-top: var(--space-3);
    transition: opacity 0.2s;
  }

  .loading {
    visibility: hidden;
    opacity: 0;
  }

  .tag {
    align-self: start;
    margin: var(--space-3) var(--space-4) 0;
    white-space: normal;
  }

  .logs {
    border-top: 1px solid var(--border);
  }

  .chain {
    padding: 0.625rem var(--space-4);
    border-top: 1px solid var(--border);
  }

  h2 {
    margin-bottom: var(--space-1);
    font-size: var(--text-md);
  }
</style>
