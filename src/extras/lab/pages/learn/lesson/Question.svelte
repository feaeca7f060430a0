<!-- A question with its answers, and the verdict on the chosen one. The reader may go on to try the others. -->
<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import X from '@lucide/svelte/icons/x';
  import type { LessonAnswer, LessonQuestion } from '../../../lessons/lesson.ts';
  import { describeVerdict } from '../../../lessons/prompts.ts';
  import LessonText from './LessonText.svelte';

  interface Props {
    question: LessonQuestion;
    chosen: LessonAnswer | null;
    onchoose: (answer: LessonAnswer) => void;
    /** Reports whether the question and its first answer are still below the visible text. */
    onbelow: (isBelow: boolean) => void;
  }

  const { question, chosen, onchoose, onbelow }: Props = $props();
  const id = $props.id();

  const reveal = (element: Element): void => element.scrollIntoView({ block: 'nearest' });

  let group: HTMLElement;

  /** Scrolls to the question. `scrollIntoView` would also scroll a page that embeds the lesson. */
  export function show(): void {
    group.focus({ preventScroll: true });
    group.offsetParent?.scrollTo({ top: group.offsetTop });
  }

  function watchPosition(answer: HTMLElement): () => void {
    const observer = new IntersectionObserver(
      (entries) => {
        const last = entries.at(-1);
        if (last?.rootBounds) onbelow(last.boundingClientRect.bottom > last.rootBounds.bottom + 1);
      },
      { root: answer.offsetParent, threshold: [0, 0.95, 1] },
    );
    observer.observe(answer);
    return () => observer.disconnect();
  }
</script>

<div bind:this={group} class="question" tabindex="-1" role="group" aria-labelledby={id}>
  <h2 {id}>{question.text.replaceAll('`', '')}</h2>
  {#each question.answers as answer, index (answer)}
    {const isRevealed = $derived(chosen !== null && answer.isRight)}
    <button
      class={{ right: isRevealed }}
      aria-pressed={answer === chosen}
      onclick={() => onchoose(answer)}
      data-testid="lesson-answer"
      {@attach index === 0 && watchPosition}
    >
      <span class="grow">{answer.text.replaceAll('`', '')}</span>
      {#if isRevealed}
        <Check role="img" aria-label="(right answer)" />
      {:else if answer === chosen}
        <X />
      {/if}
    </button>
  {/each}
  <div aria-live="polite">
    {#key chosen}
      {#if chosen !== null}
        <div class={['verdict', { right: chosen.isRight }]} data-testid="verdict" {@attach reveal}>
          <strong>{describeVerdict(chosen)}</strong>
          <LessonText paragraphs={chosen.explanation} />
        </div>
      {/if}
    {/key}
  </div>
</div>

<style>
  .question {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 0.5em;
    outline: none;
  }

  h2 {
    margin-top: 0.25em;
  }

  button {
    padding: 0.6em 0.8em;
    border-radius: 0.625rem;
    font-weight: 400;
    line-height: 1.35;
    text-align: start;
  }

  button[aria-pressed='true'] {
    color: var(--text);
  }

  button.right {
    border-color: var(--follower);
  }

  button.right[aria-pressed='true'] {
    background: var(--follower-soft);
  }

  .right > :global(svg),
  .right > strong {
    color: var(--follower);
  }

  .verdict {
    padding: 0.25em 0;
  }

  .verdict > :global(p:first-of-type) {
    display: inline;
  }

  @container (max-height: 32rem) {
    .question {
      gap: 0.3em;
    }

    button {
      padding-block: 0.3em;
    }
  }
</style>
