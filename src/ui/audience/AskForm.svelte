<!-- A question typed by hand, with its answers. -->
<script lang="ts">
  import type { QuestionDraft } from '../../room/audience/asker.ts';
  import { MAX_OPTION_COUNT, MAX_TEXT_LENGTH } from '../../room/audience/question.ts';

  interface Props {
    onask: (draft: QuestionDraft) => void;
  }

  const { onask }: Props = $props();

  let text = $state('');
  let lines = $state('Yes\nNo');

  const options = $derived(
    lines
      .split('\n')
      .map((line) => line.trim())
      .filter((line) => line !== ''),
  );
  const problem = $derived.by(() => {
    if (options.length < 2) return 'A question needs at least two answers.';
    if (options.length > MAX_OPTION_COUNT) return `At most ${MAX_OPTION_COUNT} answers fit.`;
    if (options.some(({ length }) => length > MAX_TEXT_LENGTH)) return 'One answer is too long.';
    return new Set(options).size < options.length ? 'Two answers are the same.' : '';
  });

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    if (problem === '') onask({ text: text.trim(), options, leaderAfter: null });
  }
</script>

<form onsubmit={submit}>
  <label>
    Question
    <input bind:value={text} required pattern=".*\S.*" maxlength={MAX_TEXT_LENGTH} />
  </label>
  <label>
    Answers, one on each line
    <textarea bind:value={lines} rows="3"></textarea>
  </label>
  <p class="muted" role="status">{problem}</p>
  <button class="primary">Ask</button>
</form>

<style>
  form {
    display: grid;
    gap: var(--space-2);
    justify-items: start;
    max-width: 36rem;
  }

  label {
    display: grid;
    gap: var(--space-1);
    width: 100%;
  }
</style>
