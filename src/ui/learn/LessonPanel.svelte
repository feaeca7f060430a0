<!-- A lesson beside the ring: what has just happened, a question, and what an answer would lead to. -->
<script lang="ts">
  import { tick, untrack } from 'svelte';
  import type { SceneEnd } from '../../lab/scenes/scenes.ts';
  import { LessonTextError, parseLesson } from '../../lab/lessons/lessonText.ts';
  import GlossaryText from '../design/GlossaryText.svelte';
  import ErrorText from '../design/ErrorText.svelte';
  import { type LessonStage, LessonState, type PlayScript } from './lessonState.svelte.ts';
  import { lessonAfter, lessonFragment, ownLessonFragment } from './openLesson.ts';
  import { rememberFinished } from './progress.ts';
  import ScoreText from './ScoreText.svelte';

  interface Props {
    lab: LessonStage;
    play: PlayScript;
    /** What each client knows, in a sentence. */
    people: readonly string[];
    /** Told what the servers have at a stop, and null in between. */
    onstop: (stop: SceneEnd | null) => void;
    text: string;
    /** Null for a lesson that does not come with the page. */
    id: string | null;
    onclose: () => void;
  }

  const { lab, play, people, onstop, text, id, onclose }: Props = $props();

  let unreadable: string | null = $state(null);
  let words: HTMLElement | null = $state(null);

  // The page makes another panel for another text.
  // svelte-ignore state_referenced_locally
  const lesson = begin(text);
  const step = $derived(lesson?.step ?? null);
  const question = $derived(step?.question ?? null);
  const count = lesson?.lesson.steps.length ?? 0;

  function begin(written: string): LessonState | null {
    try {
      return new LessonState(parseLesson(written), lab, play, id === null);
    } catch (error) {
      if (!(error instanceof LessonTextError)) throw error;
      unreadable = error.message;
      return null;
    }
  }

  $effect(() => {
    if (lab.cluster.playhead.atMs >= 0) untrack(() => lesson?.look());
  });

  $effect(() => onstop(lesson?.stop ?? null));

  $effect(() => {
    if (lesson?.isOver === true && id !== null) rememberFinished(id);
  });

  /** A button that was pressed may be gone, and the keyboard with it. */
  async function keepFocus(): Promise<void> {
    await tick();
    if (document.activeElement === document.body) words?.focus();
  }

  $effect(() => {
    if (lesson !== null && !lesson.isOnTheWay) void keepFocus();
  });
</script>

{#snippet again(tried: LessonState)}
  <button class="primary" onclick={() => void tried.askAgain()} data-testid="lesson-again">
    Back to the question
  </button>
{/snippet}

<section
  class="card"
  aria-labelledby="lesson"
  data-testid="lesson"
  data-is-moving={lesson?.isOnTheWay}
>
  <header class="row">
    <h2 id="lesson">{lesson?.lesson.title ?? 'A lesson'}</h2>
    <button onclick={onclose} data-testid="close-lesson">Close</button>
  </header>
  {#if lesson === null}
    <ErrorText testid="lesson-problem">{unreadable}</ErrorText>
  {:else if lesson.problem !== null}
    <ErrorText testid="lesson-problem">{lesson.problem}</ErrorText>
    {#if id !== null && lesson.given !== null}
      <div class="choices">{@render again(lesson)}</div>
    {/if}
  {:else}
    <progress max={count} value={lesson.isOver ? count : lesson.stepIndex} aria-label="Progress"
    ></progress>
    <div
      class="words"
      bind:this={words}
      tabindex="-1"
      aria-live="polite"
      data-testid="lesson-words"
    >
      {#if lesson.given !== null && !lesson.isOver}<p class="muted">“{lesson.given.text}”</p>{/if}
      {#if lesson.isOver}
        {#if lesson.score !== null}<ScoreText score={lesson.score} />{/if}
        {#each lesson.lesson.summary as paragraph (paragraph)}<p class="summary">
            <GlossaryText text={paragraph} />
          </p>{/each}
      {:else if lesson.isOnTheWay}
        <p class="muted">Watch …</p>
      {:else if lesson.given !== null}
        {#each lesson.given.explanation as paragraph (paragraph)}<p>
            <GlossaryText text={paragraph} />
          </p>{/each}
      {:else if step !== null}
        {#each step.text as paragraph (paragraph)}<p><GlossaryText text={paragraph} /></p>{/each}
        {#if question !== null}<p class="question">{question.text}</p>{/if}
      {/if}
    </div>
    <div class="choices">
      {#if lesson.isOver}
        {@const next = id === null ? null : lessonAfter(id)}
        {#if next !== null}
          <button
            class="primary"
            onclick={() => (location.hash = lessonFragment(next.id))}
            data-testid="next-lesson"
          >
            Next: {next.title}
          </button>
        {/if}
        <button onclick={onclose} data-testid="lesson-end">Go on in the lab</button>
      {:else if lesson.isOnTheWay}
        <button onclick={() => lesson.skip()} data-testid="lesson-skip">Skip</button>
      {:else if lesson.given !== null && !lesson.given.isRight}
        {@render again(lesson)}
      {:else if question !== null && lesson.given === null}
        {#each question.answers as answer (answer)}
          <button onclick={() => lesson.answer(answer)} data-testid="lesson-answer">
            {answer.text}
          </button>
        {/each}
      {:else}
        <button class="primary" onclick={() => void lesson.next()} data-testid="lesson-next">
          Go on
        </button>
      {/if}
    </div>
    {#if id === null}
      {#await ownLessonFragment(text) then link}
        <p class="muted"><a href={link} data-testid="own-link">Link to this lesson</a></p>
      {/await}
    {/if}
    {#if !lesson.isOver && people.length > 0}
      <ul class="people" aria-label="What people know" data-testid="lesson-people">
        {#each people as sentence (sentence)}<li>{sentence}</li>{/each}
      </ul>
    {/if}
  {/if}
</section>

<style>
  section {
    display: flex;
    flex: 1;
    flex-direction: column;
    gap: var(--space-3);
    min-height: 0;
    overflow-y: auto;
  }

  header {
    flex-wrap: nowrap;
    justify-content: space-between;
  }

  header button {
    padding: 0.1rem var(--space-2);
    font-size: var(--text-sm);
  }

  h2 {
    font-size: var(--text-md);
  }

  progress {
    flex: none;
    width: 100%;
    height: 0.35rem;
    accent-color: var(--accent);
  }

  .words {
    display: grid;
    gap: var(--space-2);
    font-size: var(--text-lg);
    line-height: 1.35;
  }

  .words:focus {
    outline: none;
  }

  .question {
    font-weight: 650;
  }

  .choices {
    display: grid;
    gap: var(--space-2);
    justify-items: start;
  }

  .people {
    margin: 0;
    padding: var(--space-3) 0 0;
    border-top: 1px solid var(--border);
    list-style: none;
  }

  .choices button {
    text-align: start;
  }

  /* On a phone, every answer is to be seen together with its question and the servers. */
  @container (max-width: 40rem) {
    section {
      gap: var(--space-2);
    }

    .words {
      gap: var(--space-1);
      font-size: var(--text-md);
    }

    .choices {
      display: flex;
      flex-wrap: wrap;
    }

    .choices button {
      padding: var(--space-1) var(--space-3);
    }
  }
</style>
