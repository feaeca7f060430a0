<!-- One answer to "where are your guests?", with the button that shares the room with them. -->
<script lang="ts">
  import type { Snippet } from 'svelte';

  interface Props {
    action: string;
    isPrimary?: boolean;
    onclick: () => void;
    children: Snippet;
  }

  const { action, isPrimary = false, onclick, children }: Props = $props();
  const uid = $props.id();

  /**
   * Moves the focus to this button. The dialog opens before the room server has answered, so the
   * focus starts on the link field or on a role, which are not ready for guests yet.
   */
  function takeFocus(button: HTMLElement): void {
    const { activeElement } = document;
    if (activeElement?.matches('body, [role=dialog], input[readonly], input[type=radio]') === true)
      button.focus();
  }
</script>

<div class="offer">
  <button
    class={{ primary: isPrimary }}
    aria-describedby={uid}
    {onclick}
    {@attach isPrimary && takeFocus}
  >
    {action}
  </button>
  <p id={uid} class="muted small">{@render children()}</p>
</div>

<style>
  .offer {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-1) var(--space-3);
    align-items: center;
  }

  button {
    flex: 1 0 11.5rem;
  }

  p {
    flex: 100 1 13rem;
  }
</style>
