<!-- The editor and its result beside the replay of the latest run. -->
<script lang="ts">
  import { type Snippet, untrack } from 'svelte';
  import { prefersReducedMotion } from 'svelte/motion';
  import { Membership } from '../../../../events/recording/index.ts';
  import ClusterView from '../../../../ui/views/cluster/ClusterView.svelte';
  import EmptyState from '../../../../ui/base/design/EmptyState.svelte';
  import type { Tab } from '../../../../ui/base/design/tab.ts';
  import Headline from '../../../../ui/views/headline/Headline.svelte';
  import type { HeadlineMessage } from '../../../../events/narration/index.ts';
  import MessagesPanel from '../../../../ui/views/messages/MessagesPanel.svelte';
  import { ClusterState } from '../../../../ui/state/clusterState.svelte.ts';
  import TimelineBar from '../../../../ui/views/timeline/TimelineBar.svelte';
  import { pageSize } from '../../../../ui/base/util/pageSize.svelte.ts';
  import Workspace from '../../../../ui/views/workspace/Workspace.svelte';
  import type { CodeSession } from './codeSession.svelte.ts';
  import CodeToolbar from './CodeToolbar.svelte';
  import { contextOf } from './editor/apiEntries.ts';
  import CodeEditor from './editor/CodeEditor.svelte';
  import type { LineMark } from './editor/lineMarks.ts';
  import ExerciseTask from './ExerciseTask.svelte';
  import DataTab from './replay/DataTab.svelte';
  import OutputTab from './replay/OutputTab.svelte';
  import type { Replay } from './replay/replay.svelte.ts';
  import ResultPanel from './ResultPanel.svelte';
  import type { Job } from './sandbox/messages.ts';
  import SolutionDialog from './SolutionDialog.svelte';
  import VitestDialog from './VitestDialog.svelte';

  interface Props {
    session: CodeSession;
    /** Shown while there is no result. Undefined while it loads, and null if that failed. */
    idleReplay: Replay | null | undefined;
    notices: Snippet;
  }

  const { session, idleReplay, notices }: Props = $props();

  const SPEEDS = [1_000, 100, 10, 1];
  const zero = (): number => 0;
  const emptyCluster = new ClusterState(0, Membership.ofCount(3), zero, zero);

  let editor: CodeEditor | undefined = $state();
  let dialog: 'solution' | 'vitest' | null = $state(null);
  let activeTab: string | undefined = $state();

  const run = $derived(session.state);
  const result = $derived(run.type === 'result' ? run.replay : null);
  const replay = $derived(result ?? idleReplay ?? null);
  const cluster = $derived(replay?.cluster ?? emptyCluster);
  const step = $derived(result?.account[result.stepIndex]);

  const marks: readonly LineMark[] = $derived.by(() => {
    if (session.isStale) return [];
    if (run.type !== 'problem') return result?.lineMarks ?? [];
    return run.line === null ? [] : [{ line: run.line, clients: [], isFailed: true }];
  });
  /** The line to keep in view. */
  const currentLine = $derived.by(() => {
    if (step?.timeMs === result?.stopMs && step?.line) return step.line;
    const mark = marks.find(({ isFailed }) => isFailed);
    return (cluster.playhead.isPlaying ? mark : (mark ?? marks[0]))?.line ?? null;
  });

  const message: HeadlineMessage | null = $derived.by(() => {
    if (result === null) return describeIdle();
    if (step === undefined) return null;
    const [title = '', ...rest] = step.text.replaceAll('`', '').split(/(?<=\.) (?=[A-Z])/);
    const tone = step === result.account.at(-1) ? 'danger' : undefined;
    return { title, detail: rest.join(' '), tone };
  });

  const faults = $derived([
    ...(result?.recording.faults ?? []).map(({ fromMs, label }) => ({ atMs: fromMs, label })),
    ...(result?.account.slice(-1) ?? []).map(({ timeMs }) => ({ atMs: timeMs, label: 'Failure' })),
  ]);

  const tabs: readonly Tab[] = $derived([
    // A phone has no room for the result below the editor.
    ...(pageSize.isNarrow ? [{ id: 'result', label: 'Result', content: resultPanel }] : []),
    { id: 'data', label: 'Data', content: data },
    { id: 'messages', label: 'Messages', content: messages },
    { id: 'output', label: 'Output', content: output },
  ]);

  $effect(() => {
    if (currentLine !== null) untrack(() => session.isStale || editor?.showLine(currentLine));
  });

  function describeIdle(): HeadlineMessage {
    if (run.type === 'running' && run.job.mode === 'search') {
      return { title: 'Searching.', detail: 'The first run that fails is replayed here.' };
    }
    return {
      title: 'Three simulated servers.',
      detail: 'Run your code on them, or try to break it.',
    };
  }

  async function start(mode: Job['mode']): Promise<void> {
    if (pageSize.isNarrow) activeTab = 'result';
    await session.start(mode);
    if (prefersReducedMotion.current) result?.showStep(0);
    else result?.play();
  }

  function showLine(line: number): void {
    editor?.showLine(line);
    // On a phone, only switch to the editor's tab. Focusing the editor would open the keyboard.
    if (pageSize.isNarrow) activeTab = 'task';
    else editor?.focusLine(line);
  }
</script>

{#snippet resultPanel()}
  <ResultPanel {session} onstart={start} onshowline={showLine} onopen={(name) => (dialog = name)} />
{/snippet}
{#snippet data()}
  {#if replay !== null}<DataTab {replay} />{/if}
{/snippet}
{#snippet output()}
  {#if replay !== null}<OutputTab {replay} />{/if}
{/snippet}
{#snippet messages(isActive: boolean)}
  {#key cluster}<MessagesPanel {cluster} {isActive} />{/key}
{/snippet}

<Workspace {cluster} {tabs} bind:activeTab asideLabel="Code" asidePercent={49}>
  {#snippet aside()}
    <CodeToolbar {session} onstart={start} />
    {#if !pageSize.isNarrow}<ExerciseTask task={session.exercise.task} />{/if}
    <div class="notices">{@render notices()}</div>
    <CodeEditor
      bind:this={editor}
      code={session.code}
      label="Your code"
      testid="code"
      received={contextOf(session.exercise)}
      {marks}
      onchange={(code) => session.edit(code)}
      onsubmit={() => start('search')}
    />
    {#if !pageSize.isNarrow}<div class="result">{@render resultPanel()}</div>{/if}
  {/snippet}
  <!-- On a phone, the code and the result are tabs, and the task must be visible with both. -->
  {#snippet task()}<ExerciseTask task={session.exercise.task} />{/snippet}
  {#snippet headline()}
    {#key cluster}<Headline {cluster} {message} isCompact />{/key}
  {/snippet}
  {#snippet diagram()}
    {#if replay !== null}
      {#key replay}<ClusterView {cluster} clients={replay.clients} faults={replay.faults} />{/key}
    {:else if idleReplay === undefined}
      <EmptyState title="Starting the servers…" />
    {/if}
  {/snippet}
  {#snippet timeline()}
    <TimelineBar
      {cluster}
      {faults}
      time={replay ?? undefined}
      range={result === null ? { fromMs: 0, toMs: 0 } : undefined}
      speeds={SPEEDS}
    />
  {/snippet}
</Workspace>

{#if dialog === 'solution' && session.exercise.solution !== null}
  <SolutionDialog
    solution={session.exercise.solution}
    onuse={(code) => session.replace(code)}
    onclose={() => (dialog = null)}
  />
{:else if dialog === 'vitest'}
  <VitestDialog {session} onclose={() => (dialog = null)} />
{/if}

<style>
  .notices:has(:global(*)) {
    display: grid;
    gap: var(--space-2);
    padding: var(--space-2) var(--space-3) 0;
  }

  .result {
    display: flex;
    flex: none;
    flex-direction: column;
    max-height: 44%;
    border-top: 1px solid var(--border);
  }
</style>
