<!-- The front page for newcomers to ZooKeeper: an explanation, a small live ensemble, and three things to do next. -->
<script lang="ts">
  import type { LinkProblem } from '../../room/membership/linkProblems.ts';
  import type { VoterCount } from '../../room/membership/roomLink.ts';
  import { pageUrl } from '../util/pageUrl.ts';
  import RoomForm from './RoomForm.svelte';

  interface Props {
    /** What is wrong with the link by which the page was opened. */
    problems?: readonly LinkProblem[];
    /** Called when the user may soon open a room, so that its code can load early. */
    onwish?: () => void;
    /** Opens a room. Rejects if its code cannot be loaded. Null if this page cannot open rooms. */
    onopen: ((servers: VoterCount) => Promise<void>) | null;
  }

  const { problems = [], onwish = () => {}, onopen }: Props = $props();

  /** Resolves when text and links are visible. The ensemble loads after them. */
  const afterFirstPicture = new Promise<void>((resolve) => {
    requestAnimationFrame(() => setTimeout(resolve));
  });

  async function loadEnsemble() {
    await afterFirstPicture;
    return import('./LiveEnsemble.svelte');
  }

  async function loadChallenges() {
    await afterFirstPicture;
    return import('../learn/challenges/ChallengeList.svelte');
  }

  async function loadLessons() {
    await afterFirstPicture;
    return import('../learn/LessonList.svelte');
  }
</script>

<div class="page">
  <header class="row">
    <span class="brand">Tabkeeper</span>
  </header>

  <main>
    <section class="what">
      <h1>Watch servers agree</h1>
      <p class="lead">
        Large systems ask ZooKeeper, a small group of servers, who is in charge and what is true.
        Here such a group runs in your browser: see how it decides, and break it.
      </p>
      {#if problems.length > 0}
        <p class="problem" role="alert" data-testid="link-problem">
          {problems.map(({ message, remedy }) => `${message} ${remedy}`).join(' ')}
        </p>
      {/if}
    </section>

    <section class="card live" aria-label="A small ensemble">
      {#await loadEnsemble() then { default: LiveEnsemble }}
        <LiveEnsemble />
      {:catch}
        <p class="muted">The ensemble that runs here could not be loaded.</p>
      {/await}
    </section>

    <section class="ways" aria-label="Where to go from here">
      <div class="card way">
        <h2>The lab</h2>
        <p>Crash servers, cut cables, stop time and step back. Nothing can be lost.</p>
        <a class="button primary" href={pageUrl('lab')} data-testid="to-lab">Open the lab</a>
      </div>
      <div class="card way">
        <h2>A room of your own</h2>
        {#if onopen === null}
          <p data-testid="no-rooms">
            In a room, each tab is a server. Not every browser lets tabs of a file find each other,
            so a room needs a web address.
          </p>
        {:else}
          <RoomForm {onwish} {onopen} />
        {/if}
      </div>
      <div class="card way">
        <h2>Your ZooKeeper</h2>
        <p>
          Something went wrong last night? Drop the logs of your servers, and see what happened and
          why. Drop their data, and see every change.
          <a href={pageUrl('inspect')}>Look into it in the inspector</a>: it reads in this browser,
          and sends nothing.
        </p>
      </div>
    </section>

    <section class="card lessons" aria-labelledby="lessons">
      <h2 id="lessons">Lessons</h2>
      <p>Something breaks. Guess what happens next, and watch whether you were right.</p>
      {#await loadLessons() then { default: LessonList }}
        <LessonList labUrl={pageUrl('lab')} />
      {:catch}
        <p class="muted">The list of lessons could not be loaded.</p>
      {/await}
    </section>

    <section class="card lessons" aria-labelledby="challenges">
      <h2 id="challenges">Challenges</h2>
      <p>
        Bring about what should not happen, with as few faults as you can. The page is the judge.
      </p>
      {#await loadChallenges() then { default: ChallengeList }}
        <ChallengeList labUrl={pageUrl('lab')} />
      {:catch}
        <p class="muted">The list of challenges could not be loaded.</p>
      {/await}
    </section>
    {#if import.meta.env.MODE === 'site'}
      <p class="muted file">
        Take it with you: <a href="./tabkeeper.html" download>tabkeeper.html</a> is one file with lab
        and inspector. It opens without a network.
      </p>
    {/if}
  </main>
</div>

<style>
  .page {
    max-width: 82rem;
    margin: 0 auto;
    padding: var(--space-3) var(--space-4) var(--space-6);
  }

  header {
    justify-content: space-between;
    margin-bottom: var(--space-3);
  }

  .brand {
    font-size: var(--text-lg);
    font-weight: 750;
  }

  main {
    display: grid;
    grid-template: 'what live' auto 'ways ways' auto / minmax(0, 5fr) minmax(0, 6fr);
    gap: var(--space-4) var(--space-8);
  }

  .what {
    display: grid;
    grid-area: what;
    gap: var(--space-4);
    align-content: center;
  }

  h1 {
    font-size: var(--huge);
    line-height: 1.1;
    text-wrap: balance;
  }

  .lead {
    max-width: 34rem;
    font-size: var(--text-lg);
  }

  .problem {
    padding: var(--space-3) var(--space-4);
    border: 2px solid var(--danger);
    border-radius: var(--radius);
    background: var(--danger-soft);
  }

  .live {
    display: grid;
    grid-area: live;
    min-width: 0;
    height: clamp(23rem, 100svh - 21rem, 34rem);
    container-type: inline-size;
  }

  .ways {
    display: grid;
    grid-area: ways;
    grid-template-columns: repeat(auto-fit, minmax(min(18rem, 100%), 1fr));
    gap: var(--space-4);
  }

  .lessons {
    display: grid;
    gap: var(--space-3);
  }

  .lessons,
  .file {
    grid-column: 1 / -1;
  }

  .way {
    display: grid;
    gap: var(--space-3);
    align-content: start;
    justify-items: start;
  }

  .button {
    padding: var(--space-2) var(--space-4);
    border-radius: var(--radius);
    background: var(--accent);
    color: var(--on-accent);
    text-decoration: none;
  }

  @media (max-width: 56rem) {
    main {
      grid-template: 'what' auto 'live' auto 'ways' auto / minmax(0, 1fr);
      gap: var(--space-4);
    }
  }
</style>
