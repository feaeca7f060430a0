<!-- A challenge's task, hint and status, and the link with which a student hands in a solution. -->
<script lang="ts">
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import RotateCcw from '@lucide/svelte/icons/rotate-ccw';
  import { onDestroy, untrack } from 'svelte';
  import { errorMessage } from '../../../../../core/base/errors.ts';
  import type { Challenge } from '../../../challenges/challenge.ts';
  import type { Chapter } from '../../../lessons/course.ts';
  import { compressForLink } from '../../../packedText.ts';
  import ErrorText from '../../../../../ui/base/design/ErrorText.svelte';
  import ClientsPanel from '../../lab/clients/ClientsPanel.svelte';
  import type { LabState } from '../../lab/labState.svelte.ts';
  import { runAsText } from '../../lab/share/runSharing.ts';
  import CopyDialog from '../../../../../ui/base/design/CopyDialog.svelte';
  import { findNext } from '../course.ts';
  import CoursePanel from '../CoursePanel.svelte';
  import LessonText from '../lesson/LessonText.svelte';
  import { challengeFragment } from '../../../../../ui/base/util/learnLinks.ts';
  import { formatFaults, progress } from '../progress.svelte.ts';
  import { saveBestRun } from './bestRuns.ts';
  import { ChallengeChecker } from './challengeChecker.svelte.ts';

  interface Props {
    challenge: Challenge;
    chapter: Chapter;
    lab: LabState;
    /** Why the answer in the link could not be opened. */
    linkError: string | null;
    /**
     * False if the run was opened from an answer's link, even after the user has continued it. Such a run earns no
     * score.
     */
    isOwnRun: boolean;
    hasMenu: boolean;
    onrestart: () => void;
    /** Called with the challenge's status as text, so that the page can also show it elsewhere. */
    onstanding: (standing: { readonly text: string; readonly isSolved: boolean }) => void;
  }

  const { challenge, chapter, lab, linkError, isOwnRun, hasMenu, onrestart, onstanding }: Props =
    $props();

  const checker = new ChallengeChecker();
  onDestroy(() => checker.close());
  $effect(() => checker.check(challenge, lab.run));

  let answerLink: string | null = $state(null);
  let isStored = $state(true);
  let copyError: string | null = $state(null);

  const fragment = $derived(challengeFragment(challenge.id));
  const status = $derived(checker.getStatus(lab.seenMs));
  const faultCount = $derived(status?.faultCount ?? 0);
  const isSolved = $derived(status?.isSolved === true);
  const score = $derived(progress.getScore(challenge.id));
  const next = $derived(findNext(chapter, fragment));
  const error = $derived(
    checker.hasFailed
      ? 'Your run could not be checked. Reload the page to try again.'
      : (copyError ?? linkError),
  );

  $effect(() => {
    // Until the checker has answered, the status is that of the previous run.
    if (!isSolved || !isOwnRun || checker.checkedRun !== lab.run) return;
    progress.solveChallenge(challenge.id, faultCount);
    const { run, branches, view } = untrack(() => ({
      run: lab.run,
      branches: lab.branches,
      view: lab.view,
    }));
    isStored = saveBestRun(challenge.id, faultCount, {
      run,
      branches,
      view,
      savedAtMs: Date.now(),
    });
  });

  $effect(() => {
    const text = isSolved
      ? `Solved with ${formatFaults(faultCount)}.`
      : (status?.text ?? 'Checking…');
    onstanding({ text, isSolved });
  });

  async function copyAnswer(): Promise<void> {
    try {
      const run = await compressForLink(await runAsText(lab.run, lab.position));
      answerLink = new URL(`${fragment}&run=${run}`, location.href).href;
      copyError = null;
    } catch (cause) {
      copyError = errorMessage(cause);
    }
  }
</script>

<CoursePanel
  chapterTitle={chapter.title}
  position="Challenge {chapter.challenges.indexOf(challenge) + 1} of {chapter.challenges.length}"
  {hasMenu}
  aria-label="Challenge"
  data-testid="challenge"
>
  <h1>{challenge.name}</h1>
  <LessonText paragraphs={[challenge.task]} />
  {#if error !== null}<ErrorText>{error}</ErrorText>{/if}
  <div class={['status', { isSolved }]}>
    <p role="status" data-testid="standing">
      {#if isSolved}<strong>Solved with {formatFaults(faultCount)}.</strong>{/if}
      {status?.text ?? 'Checking…'}
    </p>
    {#if isSolved}
      <button onclick={() => void copyAnswer()} data-testid="copy-answer">Copy your answer</button>
      {#if !isStored}
        <p class="small">The browser refused to store it, so copy it before you leave.</p>
      {/if}
    {/if}
  </div>
  <dl data-testid="faults">
    <div>
      <dt>Faults used</dt>
      <dd class={{ error: faultCount > challenge.faultLimit }}>
        {faultCount} of {challenge.faultLimit}
      </dd>
    </div>
    <div>
      <dt>Best known</dt>
      <dd>{challenge.bestFaultCount}</dd>
    </div>
    <div>
      <dt>Your best</dt>
      <dd>{score ?? '–'}</dd>
    </div>
  </dl>
  <p class="small muted">
    Each server’s ⋯ menu has its faults. Repairs and client requests are free.
  </p>
  <details>
    <summary>Hint</summary>
    <LessonText paragraphs={[challenge.hint]} />
  </details>
  <div class="clients"><ClientsPanel {lab} /></div>

  {#snippet footer()}
    <button class="ghost" onclick={onrestart} data-destructive data-testid="restart-challenge">
      <RotateCcw /> Start again
    </button>
    <a
      class={['button', { primary: isSolved }]}
      href={next?.href ?? '#learn'}
      title={next?.title}
      data-testid="next-challenge"
    >
      {next === null ? 'Course overview' : 'Next'}
      <ChevronRight />
    </a>
  {/snippet}
</CoursePanel>

{#if answerLink !== null}
  <CopyDialog
    title="Link to your answer"
    text={answerLink}
    testid="answer-link"
    onclose={() => (answerLink = null)}
  />
{/if}

<style>
  .status {
    display: grid;
    gap: var(--space-2);
    justify-items: start;
    padding: 0.75em 1em;
    border-radius: 0.625rem;
    background: var(--surface-muted);
  }

  .clients {
    margin-inline: calc(-1 * var(--space-4));
    border-top: 1px solid var(--border);
    font-size: var(--text-md);
  }

  .isSolved {
    background: var(--follower-soft);
  }

  dl {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2) var(--space-8);
  }

  dt {
    color: var(--text-muted);
    font-size: var(--text-sm);
  }

  dd {
    font-size: 1.2em;
    font-weight: 650;
  }
</style>
