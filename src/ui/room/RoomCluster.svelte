<!--
  The live view of the room on one screen: a sentence, the ensemble, the conversation and the timeline. All parts show
  the same moment. The same story follows below as text.
-->
<script lang="ts">
  import { mount, onMount, unmount } from 'svelte';
  import type { Attachment } from 'svelte/attachments';
  import { innerWidth } from 'svelte/reactivity/window';
  import type {
    Admin,
    Bridge,
    ControlAdmin,
    Member,
    RoomFault,
  } from '../../room/membership/admin.ts';
  import { Membership } from '../../events/membership.ts';
  import ClientCounts from '../cluster/ClientCounts.svelte';
  import ClusterView from '../cluster/ClusterView.svelte';
  import FaultList from '../cluster/FaultList.svelte';
  import Legend from '../cluster/Legend.svelte';
  import RoomHandles from '../cluster/RoomHandles.svelte';
  import { Seats } from './seats.ts';
  import Headline from '../explain/Headline.svelte';
  import { ClusterState } from '../state/clusterState.svelte.ts';
  import WebRtcNote from './WebRtcNote.svelte';
  import EventList from '../explain/EventList.svelte';
  import BridgeList from './BridgeList.svelte';
  import TimelineBar from '../timeline/TimelineBar.svelte';
  import Questions from '../explain/Questions.svelte';
  import ServerDetails from '../cluster/ServerDetails.svelte';
  import MessagesPanel from '../messages/MessagesPanel.svelte';

  interface Props {
    server: Admin;
    members: readonly Member[];
    /** The place for a small ring while the cluster is scrolled away. */
    dock?: HTMLElement | null;
  }

  const { server, members, dock = null }: Props = $props();

  const nowMs = (): number => performance.timeOrigin + performance.now();

  // The page's server never changes.
  // svelte-ignore state_referenced_locally
  const { sid } = server.status();
  // svelte-ignore state_referenced_locally
  const cluster = new ClusterState(Number(sid), Membership.ofCount(server.voterCount), nowMs);
  const seats = new Seats(sid);

  let isOnScreen = $state(true);
  let isVisible = $state(document.visibilityState === 'visible');
  let askedSid: number | null = $state(null);
  let control: ControlAdmin | null = $state.raw(null);
  let faults: readonly RoomFault[] = $state.raw([]);
  let bridges: readonly Bridge[] = $state.raw([]);
  /** Why the last fault was refused. */
  let refusal: string | null = $state(null);

  /** Whether the ring is shown in `dock`. That has no height on a narrow page, which can change with the window. */
  const isDocked = $derived(
    !isOnScreen && innerWidth.current !== undefined && (dock?.clientHeight ?? 0) > 0,
  );
  const ringProps = $derived({
    cluster,
    // A link for an audience leads to no seat that votes.
    seatUrl: server.right === 'watch' ? null : (seat: number) => `${server.shareUrl}&sid=${seat}`,
    onwhy: (of: number) => (askedSid = of),
  });

  $effect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const tell = (): void => {
      const { batch, soonMs } = seats.changes(members, nowMs());
      if (batch !== null) cluster.tell(batch);
      if (soonMs !== null) timer = setTimeout(tell, soonMs);
    };
    tell();
    return () => clearTimeout(timer);
  });

  $effect(() => cluster.see(isVisible && (isOnScreen || isDocked)));

  $effect(() => {
    if (!isDocked || dock === null) return;
    const ring = mount(ClusterView, { target: dock, props: ringProps });
    return () => void unmount(ring);
  });

  const watched: Attachment<Element> = (element) => {
    const observer = new IntersectionObserver((entries) => {
      isOnScreen = entries.at(-1)?.isIntersecting ?? true;
    });
    observer.observe(element);
    return () => observer.disconnect();
  };

  onMount(() => cluster.listen(server.roomEvents()));

  onMount(() => {
    const look = (): void => {
      const now = control?.faults ?? [];
      if (now.length > 0 || faults.length > 0) faults = now;
      const joined = control?.bridges ?? [];
      if (joined.length > 0 || bridges.length > 0) bridges = joined;
    };
    void server.control().then((loaded) => {
      control = loaded;
      look();
    });
    return server.onChange(look);
  });
</script>

<svelte:document onvisibilitychange={() => (isVisible = document.visibilityState === 'visible')} />

<section
  class="stage"
  class:past={!cluster.playhead.isLive}
  aria-labelledby="stage"
  data-testid="stage"
>
  <h2 id="stage" class="visually-hidden">The ensemble</h2>
  {#if cluster.trouble !== null}
    <p role="alert">{cluster.trouble}</p>
  {/if}
  <Headline {cluster} />
  <div class="card ring" {@attach watched}>
    <WebRtcNote />
    {#if !isDocked}
      <ClusterView {...ringProps}>
        {#snippet more(places, radius)}
          {#if cluster.playhead.isLive}
            <RoomHandles
              {cluster}
              {places}
              {radius}
              {faults}
              control={server.right === 'control' ? control : null}
              onrefused={(reason) => (refusal = reason)}
            />
            <ClientCounts {members} {places} {radius} />
          {/if}
        {/snippet}
      </ClusterView>
    {/if}
    {#if control !== null}
      <FaultList
        {faults}
        {control}
        sid={Number(sid)}
        mayHeal={server.right === 'control'}
        {refusal}
      />
      {#if bridges.length > 0}
        <BridgeList {bridges} {control} maySendAway={server.right === 'control'} />
      {/if}
    {/if}
    <Legend />
  </div>
  <div class="card conversation">
    <MessagesPanel {cluster} />
  </div>
  <div class="time">
    <TimelineBar {cluster} />
  </div>
</section>
<div class="card words">
  <EventList {cluster} />
  <Questions voterCount={server.voterCount} />
  {#if cluster.missedCount > 0}
    <p class="muted missed" data-testid="missed">
      {cluster.missedCount} events are missing here: the servers skipped them to stay fast.
    </p>
  {/if}
</div>
{#if askedSid !== null}
  <ServerDetails {cluster} sid={askedSid} onclose={() => (askedSid = null)} />
{/if}

<style>
  .stage {
    display: grid;
    grid-template:
      'sentence sentence' auto
      'ring conversation' minmax(0, 1fr)
      'time time' auto / minmax(0, 5fr) minmax(0, 4fr);
    gap: var(--space-2) var(--space-4);
    min-width: 0;
    height: var(--first-screen);
    min-height: 26rem;
  }

  /* Filters and a message's bytes need more height than the first screen. */
  .stage:has(:global(.whole-sequence)) {
    grid-template-rows: auto 46rem auto;
    height: auto;
  }

  .stage > :global(.sentence) {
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

  .conversation {
    grid-area: conversation;
    min-width: 0;
    min-height: 0;
    padding: var(--space-3);
  }

  .time {
    grid-area: time;
    min-width: 0;
    min-height: 3.9rem;
  }

  /* Marks a past moment, so that nobody takes it for the present. */
  .past .ring,
  .past .conversation {
    border-color: var(--accent);
    box-shadow: 0 0 0 1px var(--accent);
  }

  .words {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(30rem, 100%), 1fr));
    gap: var(--space-4) var(--space-8);
  }

  .missed {
    margin-top: var(--space-2);
    font-size: var(--text-sm);
  }

  /* On a projector the ring gets the most space, and on a phone it is the only part on the first screen. */
  @container (max-width: 58rem) {
    .stage {
      grid-template:
        'sentence' auto
        'ring' minmax(max(20rem, calc(var(--first-screen) - 11.5rem)), auto)
        'time' auto
        'conversation' 32rem / minmax(0, 1fr);
      height: auto;
    }
  }
</style>
