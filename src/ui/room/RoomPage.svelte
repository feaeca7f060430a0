<!-- The page of a room: this tab's server, the live ensemble, the server's disk, the data tree and a console. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import type { TabServer } from '../../platform/browser/tabServer.ts';
  import { RoomState } from './roomState.svelte.ts';
  import LoadError from '../design/LoadError.svelte';
  import { isTourHidden, showTour } from '../hints/tourHidden.ts';
  import { isProjector, setProjector } from '../shell/theme.ts';
  import Ensemble from './Ensemble.svelte';
  import StandingBanner from './StandingBanner.svelte';
  import WhoAmI from './WhoAmI.svelte';
  import type * as LiveViews from './liveViews.ts';
  import { viewsTurn } from './viewsTurn.ts';
  import { whenCalm } from './whenCalm.ts';
  import InviteDialog from './InviteDialog.svelte';

  interface Props {
    server: TabServer;
    /** The room server's address; null if there is none. */
    signallingUrl: string | null;
    /** The page was opened by the room's link, and this browser had no data of the room at this address. */
    isFirstVisit: boolean;
  }

  const { server, signallingUrl, isFirstVisit }: Props = $props();

  // The page's server never changes.
  // svelte-ignore state_referenced_locally
  const room = new RoomState(server);
  // svelte-ignore state_referenced_locally
  let roomServerProblem = $state(server.roomServerProblem);
  let projector = $state(isProjector());
  let inviting = $state(false);
  /** This page has invited an audience. */
  let hasHall = $state(false);
  /** The place for a small ring while the first screen is scrolled away. */
  let dock: HTMLElement | null = $state(null);
  /** Observers do not get the tour, since they are an audience that wants to see the ensemble. */
  // svelte-ignore state_referenced_locally
  let touring = $state(!isTourHidden() && room.status.sid <= server.voterCount);
  /** The height of the notices above the ensemble, which gets the rest of the first screen. */
  let noticesHeight = $state(0);

  let views = $state.raw<typeof LiveViews | null>(null);
  let hasLoadFailed = $state(false);

  async function loadViews(): Promise<void> {
    const load = () => import('./liveViews.ts');
    await whenCalm(server);
    await viewsTurn(Number(room.status.sid), load);
    views = await load();
  }

  onMount(() => {
    loadViews().catch(() => (hasLoadFailed = true));
    const stops = [
      room.listen(),
      server.onChange(() => (roomServerProblem = server.roomServerProblem)),
    ];
    return () => {
      for (const stop of stops) stop();
    };
  });
</script>

<svelte:head>
  <title>{room.status.sid} {room.status.state.toLowerCase()} · Tabkeeper</title>
</svelte:head>

<div class="page" style:--notices="{noticesHeight}px">
  <header class="row top">
    <h1><a href="./">Tabkeeper</a></h1>
    {#if views !== null}<views.ViewNav />{/if}
    <WhoAmI status={room.status} />
    <div class="row buttons">
      {#if !touring && !projector}
        <button
          onclick={() => {
            showTour();
            touring = true;
          }}
          data-testid="tour-show"
        >
          Try this
        </button>
      {/if}
      <button
        class="projector"
        aria-pressed={projector}
        onclick={() => {
          projector = !projector;
          setProjector(projector);
        }}
      >
        Projector
      </button>
      <button class="primary" onclick={() => (inviting = true)} data-testid="share">Invite</button>
      {#if inviting}
        <InviteDialog
          url={server.shareUrl}
          control={server.right === 'control' ? server.control() : null}
          onhall={() => (hasHall = true)}
          onclose={() => (inviting = false)}
        />
      {/if}
    </div>
  </header>

  <main>
    <div class="notices" bind:clientHeight={noticesHeight}>
      <StandingBanner
        standing={room.standing}
        shareUrl={server.shareUrl}
        {isFirstVisit}
        onstart={() => server.start()}
      />
      {#if views !== null}
        {#if roomServerProblem !== null}
          <views.RoomServerNote url={signallingUrl} problem={roomServerProblem} />
        {/if}
        <views.HallDoor {server} status={room.status} members={room.members} isInviting={hasHall} />
        {#if !projector && touring}
          <views.Tour
            {server}
            status={room.status}
            members={room.members}
            onhidden={() => (touring = false)}
          />
        {/if}
      {/if}
    </div>
    {#if views !== null}
      <views.RoomCluster {server} members={room.members} {dock} />
    {:else}
      <Ensemble members={room.members} />
      {#if hasLoadFailed}<LoadError />{/if}
    {/if}
    <div class="below">
      <div class="dock" bind:this={dock}></div>
      <div class="workbench" id="workbench" translate="no">
        {#if views !== null}
          <views.Workbench {server} clients={server.clients} {room} {isFirstVisit} />
        {/if}
      </div>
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
    justify-content: space-between;
    min-height: 2.75rem;
    margin-bottom: var(--space-2);
  }

  h1 {
    font-size: var(--text-lg);
    font-weight: 750;
  }

  h1 a {
    color: inherit;
    text-decoration: none;
  }

  .workbench {
    display: grid;
    gap: var(--space-4);
    align-content: start;
    min-width: 0;
    container-type: inline-size;
  }

  .dock {
    display: none;
  }

  @container (min-width: 70rem) {
    .below {
      display: grid;
      grid-template-columns: 18rem minmax(0, 1fr);
      gap: var(--space-4);
    }

    .dock {
      position: sticky;
      top: var(--space-3);
      display: grid;
      align-self: start;
      height: 22rem;
    }
  }

  main {
    display: grid;
    gap: var(--space-4);
    align-content: start;
    min-width: 0;
    /* The rest of the screen below the top line and the notices. */
    --first-screen: calc(100svh - 4.5rem - var(--notices));
  }

  .notices {
    display: flow-root;
    /* Each notice has its own gap, so that no space is left without notices. */
    margin-bottom: calc(-1 * var(--space-4));
  }

  .notices > :global(section) {
    margin-bottom: var(--space-4);
  }

  @container (max-width: 66rem) {
    /* This tab's server gets a line of its own. */
    .top > :global(section) {
      order: 1;
      flex-basis: 100%;
    }

    main {
      --first-screen: calc(100svh - 7.75rem - var(--notices));
    }
  }

  @container (max-width: 40rem) {
    .projector {
      display: none;
    }
  }
</style>
