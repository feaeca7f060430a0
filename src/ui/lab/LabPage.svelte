<!--
  The lab: a whole simulated ensemble in one page, with control over time. The sentence, the ring, the conversation and the
  timeline show the same moment of a run. Panels beside them answer questions about it.
-->
<script lang="ts">
  import { onMount } from 'svelte';
  import { prefersReducedMotion } from 'svelte/motion';
  import { MediaQuery } from 'svelte/reactivity';
  import { challengeIn } from '../learn/challenges/openChallenge.ts';
  import { FRONT_URL } from '../util/pageUrl.ts';
  import LessonDoor from '../learn/LessonDoor.svelte';
  import type { OpenLesson } from '../learn/openLesson.ts';
  import MessagesPanel from '../messages/MessagesPanel.svelte';
  import Headline from '../explain/Headline.svelte';
  import type { Run } from '../../lab/runText.ts';
  import Clients from './clients/Clients.svelte';
  import LabRing from './LabRing.svelte';
  import RunLines from './RunLines.svelte';
  import type { LabState } from './labState.svelte.ts';
  import RulesPanel from './rules/RulesPanel.svelte';
  import ServerData from './ServerData.svelte';
  import { isRunFile } from './share/runSharing.ts';
  import ShareRun from './share/ShareRun.svelte';
  import TimeBar from './TimeBar.svelte';
  import NoReturn from './whatif/NoReturn.svelte';
  import WhatIf from './whatif/WhatIf.svelte';
  import type { WhatIfState } from './whatif/whatIfState.svelte.ts';
  import ChallengeTop from './ChallengeTop.svelte';
  import LessonSide from './LessonSide.svelte';

  interface Props {
    lab: LabState;
    whatIf: WhatIfState;
    /** A run that somebody shared stands still at the moment it was shared with. */
    isShared?: boolean;
    /** The challenge with whose run the lab began. */
    openedChallenge?: string | null;
    /** In a frame of another page: only the ring and time. */
    isEmbedded?: boolean;
  }

  const {
    lab,
    whatIf,
    isShared = false,
    openedChallenge = null,
    isEmbedded = false,
  }: Props = $props();

  /** There is no room for all choices at the top. The same width as in the style below. */
  const isNarrow = new MediaQuery('(max-width: 42rem)');

  const { cluster } = $derived(lab);
  let lesson: OpenLesson | null = $state.raw(null);
  /** What the ring says of each server in a lesson. */
  let lessonLines = $state.raw<ReadonlyMap<number, readonly string[]>>(new Map());

  let lessons: LessonDoor;
  let sharing: ShareRun;
  let isOpening = $state(false);
  let challengeId = $state(challengeIn(location.hash));
  /** Whether the address has named another challenge since. */
  let isLater = $state(false);

  function closeLesson(): void {
    lesson = null;
    forgetAddress();
  }

  function closeChallenge(): void {
    challengeId = null;
    forgetAddress();
  }

  const forgetAddress = (): void =>
    history.replaceState(null, '', location.href.replace(/#.*/, ''));

  async function openDropped(event: DragEvent): Promise<void> {
    event.preventDefault();
    const [file] = event.dataTransfer?.files ?? [];
    if (file === undefined) return;
    if (await isRunFile(file)) sharing.openFile(file);
    else lessons.openFile(file);
  }

  function openAddress(): void {
    challengeId = challengeIn(location.hash);
    isLater = true;
    if (challengeId !== null) lesson = null;
  }

  const serverCounts = $derived(
    [...new Set([1, 3, 5, 7, lab.run.setup.participantCount])].sort((a, b) => a - b),
  );

  /** At this speed a run of some seconds takes half a minute. */
  const STORY_SPEED = 10;

  onMount(() => {
    if (!isShared) play();
  });

  function play(): void {
    if (!prefersReducedMotion.current) cluster.playhead.play();
  }

  async function watch(run: Run): Promise<void> {
    await lab.open(run);
    cluster.playhead.slower = STORY_SPEED;
    play();
  }
</script>

<svelte:window
  onhashchange={openAddress}
  ondragover={(event) => event.preventDefault()}
  ondrop={(event) => void openDropped(event)}
/>

{#snippet pace()}
  <select
    value={lab.run.setup.pace}
    onchange={({ currentTarget }) =>
      void lab.restart({ pace: currentTarget.value === 'real' ? 'real' : 'quick' })}
    aria-label="How fast the machines are"
    title="How long messages, disks and waits take"
    data-testid="pace"
  >
    <option value="quick">quick machines</option>
    <option value="real">as on real machines</option>
  </select>
{/snippet}

<div class="page" class:embedded={isEmbedded}>
  <header class="row top">
    <h1><a href={FRONT_URL}>Tabkeeper</a></h1>
    <p class="muted">Lab<span>: the real servers’ code on simulated machines</span></p>
    {#if lesson === null}<select
        value={lab.run.setup.participantCount}
        onchange={({ currentTarget }) =>
          void lab.restart({ participantCount: Number(currentTarget.value) })}
        aria-label="How many servers"
        data-testid="servers"
      >
        {#each serverCounts as count (count)}
          <option value={count}>{count} {count === 1 ? 'server' : 'servers'}</option>
        {/each}
      </select>
      {#if !isNarrow.current}{@render pace()}{/if}{/if}
    <LessonDoor bind:this={lessons} onopen={(chosen) => (lesson = chosen)} />
    <ShareRun bind:this={sharing} {lab} bind:isOpening />
  </header>
  <main class:guided={lesson !== null} class:challenged={challengeId !== null}>
    {#if challengeId !== null && !isEmbedded}
      <div class="challenge">
        <ChallengeTop
          {lab}
          id={challengeId}
          isOpened={!isLater && challengeId === openedChallenge}
          onclose={closeChallenge}
        />
      </div>
    {/if}
    {#if lesson === null}
      <Headline {cluster} {...isOpening && { emptyText: 'Opening the run …' }} />
    {/if}
    <div class="card ring">
      <LabRing
        {lab}
        hasActions={lesson === null}
        notesOf={lesson === null ? null : (sid) => lessonLines.get(sid) ?? []}
      />
      {#if isEmbedded}
        <a href={location.href.replace(/[#&]embed\b/, '')} target="_blank" rel="noopener">
          Open it in the lab
        </a>
      {/if}
    </div>
    <div class="side">
      {#if lesson !== null}
        <LessonSide
          {lab}
          {lesson}
          onlines={(lines) => (lessonLines = lines)}
          onclose={closeLesson}
        />
      {:else}
        <Clients {lab} />
        <div class="card conversation">
          {#key cluster}<MessagesPanel {cluster} />{/key}
        </div>
        <div class="card done">
          <RunLines {lab} />
          {#if isNarrow.current}{@render pace()}{/if}
        </div>
        <ServerData {lab} />
        <WhatIf {lab} {whatIf} />
        <RulesPanel
          run={lab.run}
          news={lab.clientEvents}
          harms={lab.violations}
          broken={lab.invariantViolations}
          seenMs={lab.seenMs}
          onopen={(run) => void watch(run)}
          onshow={(atMs) => lab.show(atMs)}
        />
      {/if}
    </div>
    <div class="time">
      <TimeBar time={lab}>
        {#snippet above(xOf, width)}
          {#if lesson === null}<NoReturn {lab} {whatIf} {xOf} {width} />{/if}
        {/snippet}
      </TimeBar>
    </div>
  </main>
</div>

<style>
  .page {
    max-width: 100rem;
    margin: 0 auto;
    padding: var(--space-3) var(--space-4);
    container-type: inline-size;
  }

  .top {
    min-height: 2.75rem;
    margin-bottom: var(--space-2);
  }

  .top p {
    flex: 1;
    font-size: var(--text-sm);
  }

  .top select,
  .done select {
    width: auto;
    font-size: var(--text-sm);
  }

  h1 {
    font-size: var(--text-lg);
    font-weight: 750;
  }

  h1 a {
    color: inherit;
    text-decoration: none;
  }

  main {
    display: grid;
    grid-template:
      'sentence sentence' auto
      'ring side' minmax(0, 1fr)
      'time time' auto / minmax(0, 5fr) minmax(0, 4fr);
    gap: var(--space-2) var(--space-4);
    height: calc(100svh - 4.75rem);
    min-height: 26rem;
  }

  main > :global(.sentence) {
    grid-area: sentence;
  }

  .ring {
    display: flex;
    grid-area: ring;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    padding: var(--space-3) var(--space-4) var(--space-2);
  }

  .side {
    display: flex;
    grid-area: side;
    flex-direction: column;
    gap: var(--space-2);
    min-width: 0;
    min-height: 0;
    overflow-y: auto;
  }

  .done {
    flex: none;
    padding: var(--space-2) var(--space-3);
  }

  .conversation {
    flex: 1 0 16rem;
    min-height: 0;
    padding: var(--space-3);
  }

  .time {
    grid-area: time;
    min-width: 0;
  }

  .guided {
    grid-template:
      'ring side' minmax(0, 1fr)
      'time time' auto / minmax(0, 5fr) minmax(0, 4fr);
  }

  .challenge {
    grid-area: challenge;
    min-width: 0;
  }

  .challenged {
    grid-template:
      'challenge challenge' auto
      'sentence sentence' auto
      'ring side' minmax(0, 1fr)
      'time time' auto / minmax(0, 5fr) minmax(0, 4fr);
  }

  .embedded :is(.top, .side) {
    display: none;
  }

  .embedded main {
    grid-template:
      'sentence' auto
      'ring' minmax(0, 1fr)
      'time' auto / minmax(0, 1fr);
    height: calc(100svh - 1.5rem);
    min-height: 0;
  }

  @container (max-width: 58rem) {
    main {
      grid-template:
        'sentence' auto
        'ring' max(18rem, calc(100svh - 20.25rem))
        'time' auto
        'side' auto / minmax(0, 1fr);
      height: auto;
    }

    /* The buttons below the ring and the time bar stay on a phone's first screen. */
    .challenged {
      grid-template:
        'challenge' auto
        'sentence' auto
        'ring' minmax(max(18rem, calc(100svh - 29rem)), auto)
        'time' auto
        'side' auto / minmax(0, 1fr);
    }

    /* Several servers that are down need two rows of buttons. */
    .challenged .ring :global(.picture) {
      min-height: 17rem;
    }
  }

  @container (max-width: 58rem) {
    .guided {
      grid-template:
        'ring' minmax(21rem, auto)
        'side' auto
        'time' auto / minmax(0, 1fr);
    }
  }

  /* Zoomed in for the last row of a hall: words and servers stay on one screen. */
  @media (min-height: 30rem) and (max-height: 36rem) and (min-aspect-ratio: 4 / 3) {
    .guided {
      grid-template:
        'ring side' minmax(0, 1fr)
        'time time' auto / minmax(0, 1fr) minmax(0, 1fr);
      height: calc(100svh - 4.75rem);
    }

    /* The ring sets a height for narrow pages itself. */
    .guided .ring :global([data-testid='ring']) {
      min-height: 0 !important;
    }
  }

  @container (max-width: 40rem) {
    .top {
      display: grid;
      grid-template-columns: 1fr minmax(0, max-content) auto auto;
      grid-auto-flow: dense;
      gap: var(--space-1);
      margin-bottom: var(--space-1);
    }

    /* The number of servers is whole on the narrowest phones too. */
    .top > :global(button) {
      padding-inline: var(--space-2);
      font-size: var(--text-sm);
    }

    .top > :global([role='alert']) {
      grid-column: 1 / -1;
    }

    .top p {
      display: none;
    }

    .top h1 {
      font-size: var(--text-md);
    }

    .top select {
      min-width: 0;
      padding-inline: var(--space-1);
    }

    .challenge {
      margin-top: var(--space-2);
    }

    .ring {
      padding: var(--space-2);
    }
  }
</style>
