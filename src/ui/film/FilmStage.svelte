<!-- A recording on the cluster of room and lab: the sentence, the ring, the conversation and the time bar. -->
<script lang="ts">
  import type { ComponentProps } from 'svelte';
  import type { TimeControls } from '../lab/timeControls.ts';
  import TimeBar from '../lab/TimeBar.svelte';
  import MessagesPanel from '../messages/MessagesPanel.svelte';
  import { LOGS_ABSENCE } from './logsAbsence.ts';
  import ClusterView from '../cluster/ClusterView.svelte';
  import Headline from '../explain/Headline.svelte';
  import ServerDetails from '../cluster/ServerDetails.svelte';

  interface Props {
    time: TimeControls;
    /** What the section is, for screen readers. */
    name: string;
    linksOf?: ComponentProps<typeof ClusterView>['linksOf'];
    /** How the time bar speaks of time. */
    bar?: Omit<ComponentProps<typeof TimeBar>, 'time' | 'above'>;
  }

  const { time, name, linksOf, bar = {} }: Props = $props();

  let askedSid: number | null = $state(null);

  const cluster = $derived(time.cluster);
</script>

<section class="film" aria-label={name} data-testid="film">
  <Headline {cluster} />
  <div class="card ring">
    <ClusterView
      {cluster}
      {linksOf}
      absences={cluster.scene === 'logs' ? LOGS_ABSENCE : undefined}
      onwhy={(sid) => (askedSid = sid)}
    />
  </div>
  <div class="card conversation">
    {#key cluster}<MessagesPanel {cluster} />{/key}
  </div>
  <div class="time"><TimeBar {time} {...bar} /></div>
</section>
{#if askedSid !== null}
  <ServerDetails {cluster} sid={askedSid} onclose={() => (askedSid = null)} />
{/if}

<style>
  .film {
    display: grid;
    grid-template:
      'sentence sentence' auto
      'ring conversation' minmax(0, 1fr)
      'time time' auto / minmax(0, 5fr) minmax(0, 4fr);
    gap: var(--space-2) var(--space-4);
    min-width: 0;
    /* On the first screen, below what stands above it. */
    height: max(26rem, calc(100svh - var(--above-film, 9rem)));
  }

  .film > :global(.sentence) {
    grid-area: sentence;
  }

  .ring {
    display: flex;
    grid-area: ring;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    padding: var(--space-3);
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
  }

  @container (max-width: 58rem) {
    .film {
      grid-template:
        'sentence' auto
        'ring' 20rem
        'time' auto
        'conversation' 28rem / minmax(0, 1fr);
      height: auto;
    }
  }
</style>
