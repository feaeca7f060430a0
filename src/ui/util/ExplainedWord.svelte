<!-- A word with an explanation, which a click, a touch or the Enter key opens and Esc closes. -->
<script lang="ts">
  import { MEANINGS, type Word } from './words.ts';

  interface Props {
    word: Word;
    /** The word's form in the text, such as a plural. */
    text?: string;
  }

  const { word, text = word }: Props = $props();
  const id = $props.id();

  /** The explanation exists only while it is open, so that it is not part of the surrounding text. */
  let isOpen = $state(false);
</script>

<button type="button" popovertarget={id} data-testid="word">{text}</button><span
  {id}
  popover
  role="note"
  tabindex="-1"
  onbeforetoggle={({ newState }) => (isOpen = newState === 'open')}
  ontoggle={({ newState, currentTarget }) => {
    // With the focus, screen readers read it, and Esc returns to the word.
    if (newState === 'open') currentTarget.focus();
  }}
  data-testid="meaning"
>
  {#if isOpen}{MEANINGS[word]}{/if}
</span>

<style>
  button {
    padding: 0;
    border: 0;
    background: none;
    font-weight: inherit;
    text-decoration: underline dotted 1px;
    text-underline-offset: 0.2em;
    cursor: help;
  }

  span {
    max-width: min(24rem, 92vw);
    margin: auto;
    padding: var(--space-3);
    border: 2px solid var(--accent);
    border-radius: var(--radius);
    background: var(--surface);
    color: var(--text);
    font-size: var(--text-md);
    font-weight: 400;
    line-height: 1.4;
    text-align: start;
    white-space: normal;
  }

  /* Browsers without anchor positioning show it in the middle of the page. */
  @supports (position-area: bottom) {
    span {
      margin: var(--space-1) 0;
      position-area: bottom span-right;
      position-try-fallbacks:
        flip-inline,
        flip-block,
        flip-block flip-inline;
    }
  }
</style>
