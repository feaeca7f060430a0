<!-- The form for a speaker's own question and its answers. -->
<script lang="ts">
  import type { QuestionDraft } from '../../../room/audience/asker.ts';
  import { MAX_OPTION_COUNT, MAX_TEXT_LENGTH } from '../../../room/audience/question.ts';
  import type { UnaskedQuestion } from './unaskedQuestion.ts';

  interface Props {
    question: UnaskedQuestion;
    isAsking: boolean;
    isPollOpen: boolean;
    onedit: (question: UnaskedQuestion) => void;
    onask: (draft: QuestionDraft) => void;
    oncancel: () => void;
  }

  const { question, isAsking, isPollOpen, onedit, onask, oncancel }: Props = $props();

  const { text, lines } = $derived(question);
  const options = $derived(
    lines
      .split('\n')
      .map((line) => line.trim())
      .filter((line) => line !== ''),
  );
  const problem = $derived.by(() => {
    if (isAsking) return 'Waiting for a majority to save it…';
    if (isPollOpen) return 'End the open poll first.';
    if (options.length < 2) return 'A question needs at least two answers.';
    if (options.length > MAX_OPTION_COUNT)
      return `A question can have at most ${MAX_OPTION_COUNT} answers.`;
    if (options.some(({ length }) => length > MAX_TEXT_LENGTH))
      return `An answer can have at most ${MAX_TEXT_LENGTH} characters.`;
    return new Set(options).size < options.length ? 'Two answers are the same.' : '';
  });

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    if (problem === '') onask({ text: text.trim(), options, leaderAfter: null });
  }
</script>

<form class="stack" onsubmit={submit}>
  <label class="field">
    Question
    <input
      bind:value={() => text, (typed) => onedit({ text: typed, lines })}
      required
      pattern=".*\S.*"
      maxlength={MAX_TEXT_LENGTH}
      {@attach (input) => input.focus()}
    />
  </label>
  <label class="field">
    Answers, one per line
    <textarea
      bind:value={() => lines, (typed) => onedit({ text, lines: typed })}
      rows="4"
    ></textarea>
  </label>
  <div class="row">
    <button class="primary">Ask</button>
    <button type="button" class="ghost" onclick={oncancel}>Cancel</button>
    <span class="muted small" role="status">{problem}</span>
  </div>
</form>
