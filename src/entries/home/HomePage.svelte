<!-- The front page: what Tabkeeper is, a live simulated cluster, and where to go next. -->
<script lang="ts">
  import ArrowRight from '@lucide/svelte/icons/arrow-right';
  import type { Component, Snippet } from 'svelte';
  import type { LinkProblem } from '../../room/membership/invites/linkProblems.ts';
  import type { VoterCount } from '../../room/membership/invites/roomLink.ts';
  import ErrorText from '../../ui/base/design/ErrorText.svelte';
  import Lazy from '../../ui/base/design/Lazy.svelte';
  import AppShell from '../../ui/base/shell/AppShell.svelte';
  import { docsUrl, IS_ONE_FILE, pageUrl } from '../../ui/base/util/pageUrl.ts';
  import { pageSize } from '../../ui/base/util/pageSize.svelte.ts';
  import RecentRooms from './RecentRooms.svelte';
  import StartActions from './StartActions.svelte';
  import StillCluster from './StillCluster.svelte';

  interface Props {
    /** What is wrong with the invite link that led here. */
    problems?: readonly LinkProblem[];
    /** Called when the user is likely to open a room, so that its code can load early. */
    onintent?: () => void;
    /** Opens a room, and rejects if its code fails to load. Null if this page cannot open rooms. */
    onopen: ((servers: VoterCount, readOnlyMode: boolean) => Promise<void>) | null;
  }

  const { problems = [], onintent = () => {}, onopen }: Props = $props();

  const CARDS = [
    {
      title: 'Learn',
      text: 'Short lessons. Predict what happens, then watch the real code do it.',
      action: 'Start the course',
      href: pageUrl('learn'),
    },
    {
      title: 'Lab',
      text: 'Pause, rewind and fork a simulated cluster. Crash servers and cut the network.',
      action: 'Open the lab',
      href: pageUrl('lab'),
    },
    {
      title: 'Code',
      text: 'Write a lock. We try a thousand failures and replay the one that breaks it.',
      action: 'Write code',
      href: pageUrl('code'),
    },
    {
      title: 'Inspect',
      text: 'Drop in logs or data files from a real cluster and see what went wrong.',
      action: 'Inspect files',
      href: pageUrl('inspect'),
    },
  ];

  /** The simulator loads after the text has been painted. */
  async function loadLiveCluster(): Promise<{ default: Component<{ pending: Snippet }> }> {
    await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
    return import('./LiveCluster.svelte');
  }

  /** Below the introduction, a returning user would have to scroll to them. Read once, since moving the list would close its dialog. */
  const areRoomsFirst = pageSize.isTight || pageSize.isShort;
</script>

{#snippet pending()}<StillCluster />{/snippet}

<AppShell page={null}>
  <div class="home">
    {#if problems.length > 0}
      <ErrorText testid="link-problem">
        {problems.map(({ message, remedy }) => `${message} ${remedy}`).join(' ')}
      </ErrorText>
    {/if}
    {#if !IS_ONE_FILE && areRoomsFirst}<RecentRooms shortCount={1} />{/if}
    <div class="hero">
      <div class="pitch">
        <h1>A ZooKeeper cluster, running in your browser tabs</h1>
        <p class="lead muted">
          ZooKeeper keeps shared locks and settings safe when servers fail. Tabkeeper is an
          independent implementation in which each tab is a server, with WebRTC as its network and
          IndexedDB as its disk. Open three, close the leader, and watch the others take over. Then
          share the room, or
          <a href={docsUrl('testing-with-tabkeeper')}>write a Playwright test</a>.
        </p>
        <StartActions {onintent} {onopen} />
      </div>
      <section class="panel live" aria-label="A simulated cluster">
        <Lazy name="the simulated cluster" load={loadLiveCluster} {pending}>
          {#snippet children({ default: LiveCluster })}
            <LiveCluster {pending} />
          {/snippet}
        </Lazy>
      </section>
    </div>

    {#if !IS_ONE_FILE && !areRoomsFirst}<RecentRooms shortCount={8} />{/if}

    <div class="cards">
      {#each CARDS as { title, text, action, href } (title)}
        <section class="card">
          <h2>{title}</h2>
          <p class="muted">{text}</p>
          <a {href}>{action}<ArrowRight /></a>
        </section>
      {/each}
    </div>

    {#if import.meta.env.MODE === 'site'}
      <p class="muted small">
        <a href="./tabkeeper.html" download>Download tabkeeper.html</a>: everything but rooms, in
        one file that works offline.
      </p>
    {:else if !IS_ONE_FILE}
      <p class="muted small">
        Sharing a room on an unfamiliar network? <a href="./check.html">Check the connection</a>.
      </p>
    {/if}
  </div>
</AppShell>

<style>
  .home {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: clamp(1rem, 3.4vh, 2.25rem);
    width: min(74.5rem, 100% - 2rem);
    margin: auto;
    padding: clamp(1.5rem, 4vh, 2.75rem) 0 var(--space-4);
    container-type: inline-size;
  }

  .hero {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 1.12fr);
    gap: var(--space-6) 2.75rem;
    align-items: center;
  }

  .pitch {
    display: grid;
    gap: 1.25rem;
  }

  h1 {
    max-width: 9.4em;
    font-size: clamp(2.125rem, 4.2cqi, 3.125rem);
    font-weight: 750;
    letter-spacing: -0.035em;
    line-height: 1.06;
  }

  .lead {
    max-width: 33rem;
    font-size: clamp(1rem, 1.6cqi, 1.125rem);
  }

  .live {
    position: relative;
    height: clamp(26.25rem, 48vh, 32rem);
    box-shadow: var(--shadow);
    container-type: inline-size;
  }

  .cards {
    display: grid;
    grid-template-columns: repeat(4, minmax(0, 1fr));
    gap: 0.875rem;
  }

  .card {
    position: relative;
    display: grid;
    grid-template-rows: auto 1fr auto;
    gap: 0.375rem;
    padding: var(--space-4) 1.125rem;
    transition: box-shadow 0.15s;
  }

  .card:hover {
    box-shadow: var(--shadow);
  }

  h2 {
    font-size: 1.0625rem;
  }

  .card a {
    display: flex;
    gap: var(--space-1);
    align-items: center;
    margin-top: var(--space-1);
    font-weight: 550;
    text-decoration: none;
  }

  /* The whole card is the link. */
  .card a::after {
    content: '';
    position: absolute;
    inset: 0;
  }

  @container (width < 54rem) {
    .hero {
      grid-template-columns: minmax(0, 1fr);
    }

    .cards {
      grid-template-columns: repeat(2, minmax(0, 1fr));
    }
  }

  /* The buttons come before the introduction, which would push them off a small phone's screen. */
  @media (height < 37rem) and (width < 56rem) {
    .home {
      padding-top: var(--space-3);
    }

    .pitch {
      gap: var(--space-3);
    }

    h1 {
      max-width: none;
      font-size: 1.625rem;
    }

    .lead {
      order: 1;
    }
  }

  @container (width < 28rem) {
    .cards {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
