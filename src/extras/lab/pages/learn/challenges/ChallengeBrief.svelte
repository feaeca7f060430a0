<!--
  On a phone, shows a challenge's task and status above the diagram. The Task tab below repeats them with all details.
-->
<script lang="ts">
  import LessonText from '../lesson/LessonText.svelte';

  interface Props {
    task: string;
    /** The challenge's status, as a sentence. */
    text: string;
    isSolved: boolean;
    onmore: () => void;
  }

  const { task, text, isSolved, onmore }: Props = $props();
</script>

<div class={{ isSolved }} data-testid="challenge-brief">
  <LessonText paragraphs={[task]} />
  <p>
    <span class="muted">{text}</span>
    <button class="link" onclick={onmore}>{isSolved ? 'Continue' : 'Details'}</button>
  </p>
</div>

<style>
  div {
    display: grid;
    gap: var(--space-1);
    padding: var(--space-2) 1.125rem;
    border-bottom: 1px solid var(--border);
    background: var(--surface);
    font-size: var(--text-sm);
    line-height: 1.35;
  }

  .isSolved {
    background: var(--follower-soft);
  }
</style>
