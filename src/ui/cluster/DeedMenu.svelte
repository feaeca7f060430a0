<!-- A menu of actions for a server or a link on the ring. Appears beside it, or at the bottom of a phone's screen. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { listKeys } from '../util/listKeys.ts';
  import type { Choice } from './deedChoices.ts';

  interface Props {
    title: string;
    choices: readonly Choice[];
    /** What else there is to know, in a sentence. */
    note?: string;
    /** The position of the server or link on the screen. */
    anchor: DOMRect;
    onchoose: (command: string) => void;
    onclose: () => void;
  }

  const { title, choices, note, anchor, onchoose, onclose }: Props = $props();

  const GAP_PIXELS = 8;

  let menu: HTMLDivElement;
  let width = $state(0);
  let height = $state(0);
  const left = $derived(
    Math.max(GAP_PIXELS, Math.min(anchor.right + GAP_PIXELS, innerWidth - width - GAP_PIXELS)),
  );
  const top = $derived(
    Math.max(GAP_PIXELS, Math.min(anchor.top, innerHeight - height - GAP_PIXELS)),
  );

  const items = (): readonly HTMLElement[] => [
    ...menu.querySelectorAll<HTMLElement>('[role=menuitem]'),
  ];
  const walk = listKeys({
    at: () => items().findIndex((item) => item === document.activeElement),
    count: () => items().length,
    go: (index) => items()[index]?.focus(),
  });

  onMount(() => {
    const before = document.activeElement;
    menu.showPopover();
    items()[0]?.focus();
    return () => {
      if (before instanceof HTMLElement) before.focus();
    };
  });
</script>

<div
  bind:this={menu}
  bind:offsetWidth={width}
  bind:offsetHeight={height}
  popover
  class="card"
  style:--left="{left}px"
  style:--top="{top}px"
  ontoggle={({ newState }) => {
    if (newState === 'closed') onclose();
  }}
  data-testid="deeds"
>
  <p id="deeds">{title}</p>
  <div role="menu" tabindex="-1" aria-labelledby="deeds" onkeydown={walk}>
    {#each choices as { label, hint, command } (command)}
      <button
        role="menuitem"
        tabindex="-1"
        onclick={() => onchoose(command)}
        data-command={command}
      >
        {label} <span class="muted">{hint}</span>
      </button>
    {/each}
  </div>
  {#if note !== undefined}<p class="muted note">{note}</p>{/if}
</div>

<style>
  [popover] {
    position: fixed;
    inset: auto;
    top: var(--top);
    left: var(--left);
    min-width: 15rem;
    max-height: calc(100svh - 1rem);
    margin: 0;
    padding: var(--space-2);
    overflow-y: auto;
    color: inherit;
    box-shadow: 0 4px 24px rgb(0 0 0 / 20%);
  }

  p {
    padding: var(--space-1) var(--space-2);
    font-weight: 650;
  }

  .note {
    max-width: 18rem;
    font-size: var(--text-sm);
    font-weight: 400;
  }

  button {
    display: block;
    width: 100%;
    padding: 0.35rem var(--space-2);
    border: 0;
    text-align: start;
  }

  button:first-child {
    color: var(--accent);
    font-weight: 650;
  }

  button span {
    font-size: var(--text-sm);
    font-weight: 400;
  }

  @media (max-width: 40rem) {
    [popover] {
      inset: auto 0 0;
      width: 100%;
      max-height: 70svh;
    }

    button {
      padding-block: var(--space-2);
    }
  }
</style>
