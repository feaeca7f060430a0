<!-- A challenge: its task beside a cluster on which every fault is allowed. -->
<script lang="ts">
  import { onDestroy, onMount, untrack } from 'svelte';
  import { errorMessage } from '../../../../../core/base/errors.ts';
  import {
    buildChallengeRun,
    type Challenge,
    getChallengeStartView,
  } from '../../../challenges/challenge.ts';
  import type { Chapter } from '../../../lessons/course.ts';
  import type { Tab } from '../../../../../ui/base/design/tab.ts';
  import Headline from '../../../../../ui/views/headline/Headline.svelte';
  import ServerData from '../../lab/data/ServerData.svelte';
  import LabCluster from '../../lab/LabCluster.svelte';
  import ScriptPanel from '../../lab/ScriptPanel.svelte';
  import { runFromLink } from '../../lab/share/runSharing.ts';
  import MessagesPanel from '../../../../../ui/views/messages/MessagesPanel.svelte';
  import AppShell from '../../../../../ui/base/shell/AppShell.svelte';
  import TimelineBar from '../../../../../ui/views/timeline/TimelineBar.svelte';
  import Workspace from '../../../../../ui/views/workspace/Workspace.svelte';
  import OpenInLab from '../OpenInLab.svelte';
  import { startLab } from '../startLab.ts';
  import { clearAttempt, loadAttempt, saveAttempt } from './attempts.ts';
  import { loadBestRun } from './bestRuns.ts';
  import { pageSize } from '../../../../../ui/base/util/pageSize.svelte.ts';
  import ChallengeBrief from './ChallengeBrief.svelte';
  import ChallengePanel from './ChallengePanel.svelte';

  interface Props {
    challenge: Challenge;
    chapter: Chapter;
    /** A student's answer from the link. */
    encodedRun: string | null;
    isEmbedded: boolean;
  }

  const { challenge, chapter, encodedRun, isEmbedded }: Props = $props();

  // The props are read only once, because the Learn page mounts a new component for each challenge.
  const { id } = untrack(() => challenge);
  const lab = untrack(() =>
    startLab(buildChallengeRun(challenge), getChallengeStartView(challenge)),
  );
  const startCommandCount = lab.run.commands.length;
  // Most challenges wait for a timeout of several seconds, which is tedious at the lab's usual speed.
  lab.cluster.playhead.slowdown = 10;
  const cluster = $derived(lab.cluster);

  let linkError: string | null = $state(null);
  let isOpening = $state(false);
  let isOwnRun = $state(true);

  async function openAnswer(encoded: string): Promise<void> {
    isOpening = true;
    try {
      const { run, position, isAsWritten } = await runFromLink(encoded);
      isOwnRun = false;
      if (!isAsWritten) {
        linkError =
          'This answer was made with another version of Tabkeeper, and plays differently.';
      }
      await lab.open(run, undefined, position && { position, seenMs: position.timeMs });
    } catch (error) {
      linkError = errorMessage(error);
    } finally {
      isOpening = false;
    }
  }

  async function restart(): Promise<void> {
    linkError = null;
    cluster.playhead.pause();
    await lab.open(buildChallengeRun(challenge), undefined, getChallengeStartView(challenge));
    isOwnRun = true;
    clearAttempt(id);
    // With the answer still in the address, a reload would open it in place of the new attempt.
    history.replaceState(history.state, '', location.hash.replace(/&run=[^&]*/, ''));
  }

  onMount(() => {
    if (encodedRun !== null) return void openAnswer(encodedRun);
    const saved = loadAttempt(id) ?? loadBestRun(id);
    if (saved !== null) void lab.open(saved.run, saved.branches, saved.view);
  });

  function keepAttempt(): void {
    const { run, branches, view } = lab;
    // While a stored attempt is being opened, the page shows the challenge's initial run. Saving that run would
    // overwrite the attempt.
    const isStart = run.commands.length === startCommandCount && branches.all.length === 1;
    if (isOwnRun && !isStart) saveAttempt(id, { run, branches, view, savedAtMs: Date.now() });
  }

  // Save after every change of the run, because a phone can discard a tab without `pagehide`. Saving on leaving the
  // page only updates the moment shown.
  $effect(() => {
    void lab.run;
    untrack(keepAttempt);
  });
  onDestroy(keepAttempt);

  const TABS: readonly Tab[] = [
    { id: 'data', label: 'Data', content: data },
    { id: 'messages', label: 'Messages', content: messages },
    { id: 'script', label: 'Script', content: script },
  ];

  let workspace: { showSidePanel(): void } | undefined = $state();
  let activeTab: string | undefined = $state();
  let standing = $state.raw({ text: '', isSolved: false });

  function showTask(): void {
    activeTab = 'task';
    workspace?.showSidePanel();
  }
</script>

<svelte:window onpagehide={keepAttempt} />

<svelte:head>
  <title>{challenge.name} · Tabkeeper</title>
</svelte:head>

{#snippet data(isActive: boolean)}
  <div class="scroll">
    <ServerData {lab} {isActive} />
  </div>
{/snippet}
{#snippet messages(isActive: boolean)}<MessagesPanel {cluster} {isActive} />{/snippet}
{#snippet script(isActive: boolean)}<ScriptPanel {lab} {isActive} />{/snippet}

<AppShell page="learn" fillsWindow {isEmbedded}>
  {#snippet actions()}<OpenInLab {lab} isDisabled={isOpening} />{/snippet}
  <Workspace bind:this={workspace} bind:activeTab {cluster} tabs={TABS}>
    {#snippet aside()}
      <ChallengePanel
        {challenge}
        {chapter}
        {lab}
        {linkError}
        {isOwnRun}
        hasMenu={!isEmbedded}
        onrestart={() => void restart()}
        onstanding={(latest) => (standing = latest)}
      />
    {/snippet}
    {#snippet headline()}
      {#if pageSize.isNarrow && !pageSize.isSideways && cluster.replays.request === null}
        <ChallengeBrief task={challenge.task} {...standing} onmore={showTask} />
      {/if}
      <Headline
        {cluster}
        isBrief={pageSize.isNarrow && !pageSize.isTall}
        message={isOpening ? { title: 'Opening the answer…' } : null}
      />
    {/snippet}
    {#snippet diagram()}<LabCluster {lab} />{/snippet}
    {#snippet timeline()}<TimelineBar {cluster} time={lab} />{/snippet}
  </Workspace>
</AppShell>
