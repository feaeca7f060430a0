<!-- One answer to "where are your guests?", with the button that shares the room with them. -->
<script lang="ts">
  import type { Snippet } from 'svelte';

  interface Props {
    title: string;
    action: string;
    isPrimary?: boolean;
    onclick: () => void;
    children: Snippet;
  }

  const { title, action, isPrimary = false, onclick, children }: Props = $props();
  const uid = $props.id();

  /** The dialog opens before the room server has answered, with the focus on a link that is not for guests. */
  function takeFocus(button: HTMLElement): void {
    const { activeElement } = document;
    if (activeElement?.matches('body, [role=dialog], input[readonly]') === true) button.focus();
  }
</script>

<div class="card row">
  <div class="text">
    <h3>{title}</h3>
    <p id={uid} class="muted small">{@render children()}</p>
  </div>
  <button
    class={{ primary: isPrimary }}
    aria-describedby={uid}
    {onclick}
    {@attach isPrimary && takeFocus}
  >
    {action}
  </button>
</div>

<style>
  .card {
    column-gap: var(--space-4);
    padding-block: var(--space-3);
  }

  .text {
    flex: 100 1 13rem;
  }

  button {
    flex: 1 0 11.5rem;
  }
</style>
