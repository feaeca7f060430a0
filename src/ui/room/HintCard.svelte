<!-- The guide: one thing for a newcomer to try next. Its action is the only filled button beside it. -->
<script lang="ts">
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import X from '@lucide/svelte/icons/x';
  import type { Snippet } from 'svelte';
  import IconButton from '../design/IconButton.svelte';
  import type { RoomState } from './roomState.svelte.ts';
  import { formatSeatLink } from './seatLink.ts';
  import type { Replays } from '../state/replays.svelte.ts';
  import { pageUrl } from '../util/pageUrl.ts';
  import type { Hint, Hints } from '../hints/hints.svelte.ts';
  import { type HintAction, REPLAY_HINT } from '../hints/hintSteps.ts';

  interface Props {
    hint: Hint;
    hints: Hints;
    replays: Replays;
    room: RoomState;
    oncreate: () => void;
    ondemo: () => void;
    /** Takes the place of the hint's text and button. */
    content: Snippet | null;
  }

  const { hint: next, hints, replays, room, oncreate, ondemo, content }: Props = $props();

  let isReplaySkipped = $state(false);

  /** Closing the leader is followed by watching what that did, but not in the tab that is coming back. */
  const asksToWatch = $derived(
    next.step === 'return' && room.status.serving && replays.election !== null && !isReplaySkipped,
  );
  const hint: Hint = $derived(asksToWatch ? { step: 'succession', ...REPLAY_HINT } : next);
  const { step } = $derived(hint);
  const number = $derived(step === null ? hints.steps.length : hints.steps.indexOf(step) + 1);
  const control = $derived(content === null ? hint.action && controlOf(hint.action) : undefined);

  /** No label contains that of another button, which a program may look for by name. */
  function controlOf(
    action: HintAction,
  ): { label: string } & ({ href: string } | { onclick: () => void }) {
    const { frames, server } = room;
    switch (action.kind) {
      case 'openTab':
        return { label: 'Open a tab', href: server.shareUrl };
      case 'create':
        return { label: 'Create one', onclick: oncreate };
      case 'demo':
        return { label: 'Run the demo', onclick: ondemo };
      case 'replay':
        return {
          label: 'Show me',
          onclick: () => void (replays.election && replays.open(replays.election)),
        };
      case 'reopen':
        return frames.stateOf(action.sid) === null
          ? { label: 'Bring it back', href: formatSeatLink(server.shareUrl, action.sid) }
          : { label: 'Bring it back', onclick: () => frames.open(action.sid) };
      case 'learn':
        return { label: 'Start learning', href: pageUrl('learn') };
    }
  }
</script>

<section
  class={{ acting: control !== undefined }}
  aria-label="Hint"
  data-testid="hint"
  data-step={step ?? 'done'}
>
  <div class="progress">
    {#each hints.steps as name, index (name)}<i class={{ reached: index < number }}></i>{/each}
    <span class="visually-hidden">
      {step === null ? 'All done' : `Step ${number} of ${hints.steps.length}`}
    </span>
  </div>
  <div class="text" role="status">
    {#if content === null}<strong>{hint.title}</strong> {hint.text}{:else}{@render content()}{/if}
  </div>
  {#if control !== undefined && 'href' in control}
    <a class="button primary action" href={control.href} target="_blank" rel="noopener">
      {control.label}
    </a>
  {:else if control !== undefined}
    <button class="primary action" onclick={control.onclick}>{control.label}</button>
  {/if}
  <span class="buttons">
    {#if step !== null}
      <IconButton
        class="ghost small"
        icon={ChevronRight}
        label="Skip this step"
        onclick={() => (asksToWatch ? (isReplaySkipped = true) : hints.complete(step))}
      />
    {/if}
    <IconButton class="ghost small" icon={X} label="Hide hints" onclick={() => hints.hide()} />
  </span>
</section>

<style>
  section {
    display: grid;
    flex: none;
    grid-template: 'progress buttons' auto 'text action' minmax(3lh, auto) / minmax(0, 1fr) auto;
    align-items: center;
    padding: var(--space-1) 0.375rem 0.625rem var(--space-3);
    border-radius: var(--radius-lg);
    background: var(--accent-soft);
    font-size: var(--text-sm);
  }

  section + :global(.side .primary:not(.danger)) {
    border-color: var(--border);
    background: var(--surface);
    color: var(--accent);
  }

  .progress {
    display: flex;
    grid-area: progress;
    gap: 0.1875rem;
    align-items: center;
    white-space: nowrap;
  }

  i {
    flex: none;
    width: 0.875rem;
    height: 0.25rem;
    border-radius: 0.125rem;
    background: var(--wire);
  }

  .reached {
    background: var(--accent);
  }

  .text {
    grid-area: text;
    padding-right: var(--space-2);
  }

  section:not(.acting) .text {
    grid-column: 1 / -1;
  }

  strong {
    display: block;
  }

  .action {
    grid-area: action;
    margin-right: 0.375rem;
    white-space: nowrap;
  }

  .buttons {
    display: flex;
    grid-area: buttons;
    justify-self: end;
  }

  /* Above the diagram in a narrow window, where every line of height counts. */
  @container (max-width: 48rem) {
    section {
      grid-template: 'text buttons' auto 'text action' auto / minmax(0, 1fr) auto;
      padding-block: var(--space-1);
    }

    section:not(.acting) .text {
      grid-column: 1;
    }

    .progress {
      display: none;
    }

    .action {
      min-height: 1.75rem;
      padding-inline: var(--space-2);
    }
  }
</style>
