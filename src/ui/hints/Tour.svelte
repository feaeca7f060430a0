<!-- Things for a newcomer to try in this room. Each step is ticked off when it has really happened. -->
<script lang="ts">
  import type { Attachment } from 'svelte/attachments';
  import type { Member, TabServerStatus } from '../../room/membership/admin.ts';
  import Icon from '../util/Icon.svelte';
  import { listKeys } from '../util/listKeys.ts';
  import { type TourServer, TourState } from './tourState.svelte.ts';
  import type { TourStep } from './tourSteps.ts';

  interface Props {
    server: TourServer;
    status: TabServerStatus;
    members: readonly Member[];
    /** The tour was hidden, in this tab or another one. */
    onhidden: () => void;
  }

  const { server, status, members, onhidden }: Props = $props();

  // The page's server never changes.
  // svelte-ignore state_referenced_locally
  const tour = new TourState(server);
  const { steps } = tour;
  /** How long a completed step is announced outside the card. The card shows it too. */
  const NEWS_MS = 15_000;
  /** An outline for the control that a step points to, since browsers show no focus ring after a click. */
  const HIGHLIGHT = { outline: Array(2).fill('3px solid var(--accent)'), outlineOffset: '2px' };
  const HIGHLIGHT_MS = 2_000;

  let list: HTMLOListElement | undefined = $state();
  let onScreen = $state(true);
  /** The last completed step that needs no announcement, since the card was visible or its time is over. */
  let noted: TourStep | null = $state.raw(null);

  const at = $derived(tour.step === null ? -1 : steps.indexOf(tour.step));

  $effect(() => tour.listen());
  $effect(() => {
    if (tour.hidden) onhidden();
  });
  $effect(() => tour.witness.look(status, members));
  $effect(() => {
    const { last } = tour;
    if (onScreen) noted = last;
    const timer = setTimeout(() => (noted = last), NEWS_MS);
    return () => clearTimeout(timer);
  });

  const watched: Attachment<Element> = (element) => {
    const observer = new IntersectionObserver((entries) => {
      onScreen = entries.at(-1)?.isIntersecting ?? true;
    });
    observer.observe(element);
    return () => observer.disconnect();
  };

  const focusStep = (index: number): void => list?.querySelectorAll('button')[index]?.focus();

  function go(index: number): void {
    const step = steps[Math.min(Math.max(0, index), steps.length - 1)];
    if (step !== undefined) tour.choose(step);
    focusStep(at);
  }

  function highlight(selectors: readonly string[]): void {
    const controls = selectors.map((each) => document.querySelector<HTMLElement>(each));
    const control = controls.find((each) => each !== null);
    control?.focus();
    control?.animate(HIGHLIGHT, HIGHLIGHT_MS);
  }

  const walk = listKeys(
    { at: () => at, count: () => steps.length, go },
    { ArrowRight: () => go(at + 1), ArrowLeft: () => go(at - 1) },
  );
</script>

<section class="card" aria-labelledby="tour" data-testid="tour" {@attach watched}>
  <header>
    <h2 id="tour">Try this</h2>
    <ol bind:this={list} aria-label="Steps">
      {#each steps as step, index (step.name)}
        {@const isSeen = tour.isSeen(step.name)}
        <li>
          <button
            class:seen={isSeen}
            tabindex={index === Math.max(at, 0) ? 0 : -1}
            aria-current={index === at ? 'step' : undefined}
            aria-label="Step {index + 1}{isSeen ? ', seen' : ''}"
            title={step.title}
            data-testid="tour-step"
            data-step={step.name}
            data-seen={isSeen}
            onkeydown={walk}
            onclick={() => go(index)}
          >
            {#if isSeen}<Icon name="check" />{:else}{index + 1}{/if}
          </button>
        </li>
      {/each}
    </ol>
    <button class="hide" onclick={() => tour.hide()} data-testid="tour-hide">Hide</button>
  </header>
  <div class="steps">
    <div data-testid="tour-now">
      {#if tour.step === null}
        <h3>You have seen it all</h3>
        <p>“Hide” makes room for the rest.</p>
      {:else}
        <h3>{tour.step.title}</h3>
        <p>
          {tour.step.how}
          {#if tour.step.name === 'succession' && status.leader === status.sid}
            This tab has it now: read on in another one.
          {/if}
          {#if tour.watched !== null}
            <strong class="mono">{tour.watched}</strong> is watched: save other data for it.
          {/if}
          {#if tour.leadsTo === 'newTab'}
            <a href={server.shareUrl} target="_blank" rel="noopener">Open a tab</a>
          {:else if tour.leadsTo !== null}
            {@const controls = tour.leadsTo}
            <button class="lead" onclick={() => highlight(controls)}>Take me there</button>
          {/if}
        </p>
        <p class="muted">{tour.step.notice}</p>
      {/if}
    </div>
    <div role="status" data-testid="tour-last">
      {#if tour.last !== null && tour.last !== tour.step}
        <h3 class="marked came"><Icon name="check" />{tour.last.title}</h3>
        <p>{tour.last.notice}</p>
      {/if}
    </div>
  </div>
</section>
{#if !onScreen && tour.last !== null && tour.last !== noted}
  <button class="news" onclick={() => focusStep(Math.max(at, 0))} data-testid="tour-news">
    <span class="marked came"><Icon name="check" />{tour.last.title}</span>
    {tour.step === null ? 'You have seen it all' : `Next: ${tour.step.title}`}
  </button>
{/if}

<style>
  section {
    display: grid;
    gap: var(--space-3);
  }

  header {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2) var(--space-4);
    align-items: center;
  }

  ol {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-1);
    margin: 0;
    padding: 0;
    list-style: none;
  }

  li button {
    width: 2rem;
    height: 2rem;
    padding: 0;
    border-radius: 1rem;
    font-size: var(--text-sm);
    font-weight: 650;
  }

  li button.seen {
    border-color: var(--follower);
    background: var(--follower-soft);
    color: var(--follower);
  }

  li button[aria-current] {
    border-color: var(--accent);
    box-shadow: inset 0 0 0 1px var(--accent);
  }

  .hide {
    margin-inline-start: auto;
    font-size: var(--text-sm);
  }

  /* The steps get a line of their own if they do not fit between the title and the button. */
  @media (max-width: 40rem) {
    ol {
      order: 1;
      width: 100%;
    }
  }

  .steps {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(26rem, 100%), 1fr));
    gap: var(--space-3) var(--space-8);
  }

  /* On a low screen everything is side by side, to leave more height for the ensemble. */
  @media (min-width: 64rem) and (max-height: 54rem) {
    section {
      display: flex;
      gap: var(--space-2) var(--space-4);
      align-items: start;
      padding-block: var(--space-2);
    }

    header {
      display: contents;
    }

    h2 {
      line-height: 2rem;
    }

    .steps {
      flex: 1;
      grid-template-columns: 3fr 2fr;
      gap: var(--space-4);
      font-size: var(--text-sm);
    }

    .steps h3 {
      font-size: inherit;
    }

    .hide {
      order: 1;
    }
  }

  /* On a phone the notices and the completed step are left out, so that the ensemble is visible without scrolling. */
  @media (max-width: 40rem) {
    .steps .muted,
    .steps > [role='status'] {
      display: none;
    }
  }

  /* Title and text share their lines, which leaves more space for the ensemble below. */
  h3:not(.marked),
  p {
    display: inline;
  }

  h3 {
    margin-inline-end: 0.4em;
    font-size: var(--text-md);
    font-weight: 650;
  }

  .came {
    color: var(--follower);
  }

  a {
    white-space: nowrap;
  }

  .lead {
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    text-decoration: underline;
  }

  .news {
    position: fixed;
    right: var(--space-4);
    bottom: var(--space-4);
    z-index: 1;
    display: grid;
    border-color: var(--accent);
    box-shadow: 0 0.25rem 1rem rgb(0 0 0 / 0.25);
    text-align: start;
  }

  /* On a small screen the lower edge is where people type, for example in the console. */
  @media (max-width: 40rem) {
    .news {
      top: var(--space-4);
      bottom: auto;
    }
  }
</style>
