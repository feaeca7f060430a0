<!-- Describes the cluster at the shown moment in one or two sentences, with a button that explains them. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import Lazy from '../../base/design/Lazy.svelte';
  import type { MenuItem } from '../../base/design/menuItems.ts';
  import { pageSize } from '../../base/util/pageSize.svelte.ts';
  import type { ClusterState } from '../../state/clusterState.svelte.ts';
  import type { Caption, HeadlineMessage } from '../../../events/narration/index.ts';
  import { chooseHeadline } from './chooseHeadline.ts';
  import { getLeaderTimeout } from '../../state/shownTimeouts.ts';
  import ReplayOffers from './ReplayOffers.svelte';

  interface Props {
    cluster: ClusterState;
    /** Replaces the description of the cluster. */
    message?: HeadlineMessage | null | undefined;
    /** What the demo is doing. */
    demoHeadline?: HeadlineMessage | null | undefined;
    /** More entries for the menu of replays. */
    menuItems?: readonly MenuItem[];
    /** The content of "Why?" while `message` is shown. Without it, a message has no "Why?". */
    why?: Snippet | undefined;
    /** Uses smaller type. Narrow panels use it automatically. */
    isCompact?: boolean;
    /** Shows only the first sentence of the description, on one line. */
    isBrief?: boolean;
    /**
     * True while the page shows a countdown of its own. Replays are then offered only in the menu.
     */
    hasCountdown?: boolean;
  }

  const {
    cluster,
    message: pageMessage = null,
    demoHeadline,
    menuItems = [],
    why,
    isCompact = false,
    isBrief = false,
    hasCountdown = false,
  }: Props = $props();

  const { replays } = $derived(cluster);
  const message: HeadlineMessage | null = $derived(replays.narration ?? pageMessage);
  const hasOffers = $derived(
    !isBrief && !isCompact && cluster.scene !== 'logs' && replays.request === null,
  );
  /**
   * Whether a server is waiting for a timeout that will start an election. The replay of the
   * previous election is not worth offering then.
   */
  const isCountingDown = $derived(
    cluster.servers.some(
      (server) =>
        (server.isSelf || !server.isSpectator) && getLeaderTimeout(cluster, server) !== undefined,
    ),
  );
  const isPaused = $derived(!cluster.playhead.isLive && !cluster.playhead.isPlaying);
  const caption = $derived(chooseHeadline(cluster.snapshot, { message, demoHeadline, isPaused }));
  let held: Caption | null = $state.raw(null);
  const hasWhy = $derived(
    held !== null ||
      (message === null
        ? caption.why !== undefined
        : why !== undefined && replays.narration === null),
  );

  let button: HTMLElement | null = $state(null);
  let isOpen = $state(false);
  /** The popover's code loads on the first click. */
  let isLoaded = $state(false);
  /** Pressing the button closes an open popover, like any press outside it. The click must not reopen it. */
  let wasOpenOnPress = false;

  function toggle({ detail: clickCount }: MouseEvent): void {
    isOpen = clickCount === 0 ? !isOpen : !wasOpenOnPress;
    isLoaded = true;
  }

  $effect(() => {
    if (!hasWhy) isOpen = false;
    if (!isOpen) held = null;
  });
</script>

<div
  class={[
    'headline',
    {
      compact: isCompact || pageSize.isNarrow || pageSize.isLow,
      short: pageSize.isShort,
      offering: !isBrief && !isCompact,
      brief: isBrief && replays.narration === null,
    },
  ]}
>
  {#if hasOffers}
    <ReplayOffers {replays} moreItems={menuItems} isMenuOnly={hasCountdown || isCountingDown} />
  {/if}
  <p>
    <span
      aria-live="polite"
      aria-atomic="true"
      data-testid="why-now"
      data-topic={caption.topic}
      data-leader={caption.leader}
    >
      <strong class={{ error: caption.tone === 'danger' }}>{caption.title}</strong>
      {isBrief && message === null ? '' : caption.detail}
    </span>
    {#if caption.progress}<span data-testid="headline-progress">{caption.progress}</span>{/if}
    {#if hasWhy}
      <button
        bind:this={button}
        class="link"
        aria-haspopup="dialog"
        aria-expanded={isOpen}
        onpointerdown={() => (wasOpenOnPress = isOpen)}
        onclick={toggle}
      >
        Why?
      </button>
    {/if}
  </p>
</div>

{#if isLoaded}
  <Lazy name="the explanation" load={() => import('./WhyPopover.svelte')}>
    {#snippet children({ default: WhyPopover })}
      <WhyPopover
        bind:isOpen
        bind:held
        anchor={button}
        {caption}
        content={message === null ? undefined : why}
      />
    {/snippet}
  </Lazy>
{/if}

<style>
  .headline {
    flex: none;
    container-type: inline-size;
    padding: 0.875rem 1.125rem 0;
  }

  .short {
    padding-top: 0.6875rem;
  }

  p {
    /* Room for the longest caption, so that the diagram below does not move. */
    min-height: 2lh;
    font-size: var(--text-lg);
    line-height: 1.3;
    letter-spacing: -0.01em;
    overflow-wrap: anywhere;
    text-wrap: pretty;
  }

  .compact p {
    font-size: 1.0625rem;
  }

  /*
   * The gap is a margin of the text. A margin on the button would indent the button at the start of
   * a line.
   */
  span {
    margin-right: var(--space-1);
  }

  button.link {
    position: relative;
    font-size: var(--text-md);
    line-height: 1;
    letter-spacing: 0;
    white-space: nowrap;
  }

  /* Enlarges the touch target without making the line taller. */
  button::after {
    position: absolute;
    inset: calc(-1 * var(--space-2));
    content: '';
  }

  @container (width < 36rem) {
    .headline p {
      font-size: 1rem;
    }

    .offering p {
      min-height: 3lh;
    }
  }

  @container (width < 29rem) {
    .headline p {
      min-height: 3lh;
    }

    .offering p {
      min-height: 4lh;
      font-size: 0.9375rem;
    }
  }

  .headline.brief p {
    min-height: 1lh;
  }
</style>
