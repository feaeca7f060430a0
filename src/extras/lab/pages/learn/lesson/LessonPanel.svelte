<!-- The text of a lesson's current step, its question, and the buttons that lead on. -->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import ChevronLeft from '@lucide/svelte/icons/chevron-left';
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import CodeXml from '@lucide/svelte/icons/code-xml';
  import Link from '@lucide/svelte/icons/link';
  import { type Snippet, tick } from 'svelte';
  import type { Lesson } from '../../../lessons/lesson.ts';
  import { isAnimated } from '../../../lessons/lessonScripts.ts';
  import ErrorText from '../../../../../ui/base/design/ErrorText.svelte';
  import Menu from '../../../../../ui/base/design/Menu.svelte';
  import type { MenuItem } from '../../../../../ui/base/design/menuItems.ts';
  import Notice from '../../../../../ui/base/design/Notice.svelte';
  import CopyDialog from '../../../../../ui/base/design/CopyDialog.svelte';
  import { findNext, type LessonInChapter } from '../course.ts';
  import CoursePanel from '../CoursePanel.svelte';
  import { lessonFragment } from '../../../../../ui/base/util/learnLinks.ts';
  import { pageSize } from '../../../../../ui/base/util/pageSize.svelte.ts';
  import LessonEnd from './LessonEnd.svelte';
  import type { LessonState } from './lessonState.svelte.ts';
  import LessonText from './LessonText.svelte';
  import Question from './Question.svelte';

  interface Props {
    lesson: Lesson;
    entry: LessonInChapter | null;
    reader: LessonState;
    stepFragment: string;
    isEmbedded: boolean;
    /** The views that do not fit beside the text, and are shown below it instead. */
    children: Snippet;
  }

  const { lesson, entry, reader, stepFragment, isEmbedded, children }: Props = $props();

  let heading: HTMLElement;
  let question: Question | undefined = $state();
  let isQuestionBelow = $state(false);
  let copied: 'link' | 'embed' | null = $state(null);

  const { step, stepIndex } = $derived(reader);
  const stepCount = $derived(lesson.steps.length);
  const nextStep = $derived(lesson.steps[stepIndex + 1]);
  const next = $derived(entry && findNext(entry.chapter, lessonFragment(entry.id)));
  const position = $derived.by(() => {
    if (entry === null) return '';
    const { lessons } = entry.chapter;
    const index = lessons.findIndex(({ id }) => id === entry.id);
    return index < 0 ? 'Quiz' : `${index + 1} of ${lessons.length}`;
  });
  const isPrediction = $derived(
    (step?.question ?? null) !== null && nextStep !== undefined && isAnimated(nextStep),
  );
  const nextLabel = $derived.by(() => {
    const { prompt } = reader;
    if (prompt !== null) return prompt.label;
    return isPrediction && !reader.isShowingAnswer ? 'Run it and see' : 'Next';
  });

  /**
   * Whether the main button scrolls down to the question. On a small screen the question can be out of view, and a
   * disabled Next button would not tell the reader what to do.
   */
  const leadsToQuestion = $derived(
    isQuestionBelow && reader.needsAnswer && (pageSize.isNarrow || pageSize.isLow),
  );

  const link = $derived(new URL(stepFragment, location.href).href);
  const embedCode = $derived.by(() => {
    const frame = document.createElement('iframe');
    const size = { width: '100%', height: '740', style: 'border: 0' };
    Object.assign(frame, { src: `${link}&embed`, title: lesson.title }, size);
    return frame.outerHTML;
  });
  const SHARE_ITEMS: readonly MenuItem[] = [
    { label: 'Copy link to this step', icon: Link, onselect: () => (copied = 'link') },
    { label: 'Copy embed code', icon: CodeXml, onselect: () => (copied = 'embed') },
  ];

  /** Goes to another step, and scrolls to the top of its text. */
  export async function move(direction: 'next' | 'back' | 'startAgain'): Promise<void> {
    reader[direction]();
    await tick();
    heading.parentElement?.scrollTo(0, 0);
  }
</script>

<CoursePanel
  chapterTitle={entry?.chapter.title ?? 'Custom lesson'}
  {position}
  hasMenu={!isEmbedded}
  pinned={leadsToQuestion ? (step?.question?.text.replaceAll('`', '') ?? null) : null}
  aria-label="Lesson"
  data-testid="lesson"
  data-is-moving={reader.isMoving || reader.isCorrecting}
>
  {#snippet tools()}
    {#if isEmbedded}
      <a class="button ghost small" href={link} target="_blank">Open in Tabkeeper</a>
    {:else}
      {#if entry !== null}<span class="small muted">{entry.minutes} min</span>{/if}
      <Menu label="Share this step" items={SHARE_ITEMS} testid="share-step" />
    {/if}
  {/snippet}

  <h1 bind:this={heading} tabindex="-1">{lesson.title}</h1>
  {#if reader.error !== null}<ErrorText testid="lesson-problem">{reader.error}</ErrorText>{/if}
  {#if reader.isRewound}
    <Notice data-testid="lesson-rewound">
      The picture shows an earlier moment of this step.
      <button class="link" onclick={() => reader.showEnd()}>Jump to its end</button>
    </Notice>
  {/if}
  {#if step !== undefined}
    <div
      class={['stack', { muted: reader.answer !== null }]}
      aria-live="polite"
      data-testid="lesson-words"
    >
      {#key step}<LessonText paragraphs={step.text} />{/key}
    </div>
    {#if step.javaNames.length > 0}
      <p class="row small muted" data-testid="java-names">
        In ZooKeeper’s source:
        {#each step.javaNames as name, index (index)}<code translate="no">{name}</code>{/each}
      </p>
    {/if}
    {#if step.question !== null}
      <Question
        bind:this={question}
        onbelow={(isBelow) => (isQuestionBelow = isBelow)}
        question={step.question}
        chosen={reader.answer}
        onchoose={(answer) => reader.choose(answer)}
      />
    {/if}
  {/if}
  {#if reader.isOver}
    <LessonEnd
      {lesson}
      entry={isEmbedded ? null : entry}
      score={reader.score}
      onagain={() => void move('startAgain')}
    />
  {/if}
  <div class="views">{@render children()}</div>

  {#snippet footer()}
    <button
      class="ghost"
      disabled={stepIndex === 0}
      onclick={() => void move('back')}
      data-single-click
      data-next-focus="h1"
      data-testid="lesson-back"
    >
      <ChevronLeft /> Back
    </button>
    <div
      class="steps"
      role="progressbar"
      aria-label="Step"
      aria-valuemin={0}
      aria-valuemax={stepCount}
      aria-valuenow={stepIndex + 1}
      aria-valuetext="Step {stepIndex + 1} of {stepCount}"
    >
      {#each lesson.steps, index (index)}<i class={{ reached: index <= stepIndex }}></i>{/each}
    </div>
    {#if reader.isOver}
      <a
        class="button primary"
        href={next?.href ?? '#learn'}
        target={isEmbedded ? '_blank' : undefined}
        title={next?.title}
        data-next-focus="h1"
        data-testid="next-lesson"
      >
        {next === null ? 'Course overview' : 'Next lesson'}
        <ChevronRight />
      </a>
    {:else if leadsToQuestion}
      <button class="primary" onclick={() => question?.show()} data-testid="show-answers">
        Show the answers<ChevronDown />
      </button>
    {:else}
      <button
        class="primary"
        disabled={reader.needsAnswer || reader.isCorrecting}
        onclick={() => void move('next')}
        data-single-click
        data-next-focus="h1"
        data-testid="lesson-next"
      >
        <span class="truncate">{nextLabel}</span>
        <ChevronRight />
      </button>
    {/if}
  {/snippet}
</CoursePanel>

{#if copied === 'link'}
  <CopyDialog
    title="Link to this step"
    text={link}
    testid="step-link"
    onclose={() => (copied = null)}
  />
{:else if copied === 'embed'}
  <CopyDialog
    title="Embed this step"
    text={embedCode}
    testid="embed-code"
    onclose={() => (copied = null)}
  >
    <p class="muted">
      Paste it into a blog post or a slide. If you run the room server yourself, start it with
      <code translate="no">--embed https://your.site</code>, or browsers will refuse the frame.
    </p>
  </CopyDialog>
{/if}

<style>
  .steps {
    display: flex;
    flex: 1 1 0;
    max-width: 8rem;
    gap: 0.1875rem;
    min-width: 0;
  }

  i {
    flex: 1;
    height: 0.25rem;
    border-radius: 0.125rem;
    background: var(--border);
    transition: background 0.2s;
  }

  .primary {
    min-width: 0;
  }

  .reached {
    background: var(--accent);
  }

  .stack {
    gap: 0.7em;
  }

  .row {
    row-gap: 0;
  }

  .views {
    margin: auto calc(-1 * var(--space-4)) 0;
  }
</style>
