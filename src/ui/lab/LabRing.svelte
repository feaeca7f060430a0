<!-- The ring of the lab, with menus of actions for its servers and links. -->
<script lang="ts">
  import type { ComponentProps } from 'svelte';
  import ClusterView from '../cluster/ClusterView.svelte';
  import Actions from './Actions.svelte';
  import ClientsOnRing from './clients/ClientsOnRing.svelte';
  import CutLine from '../cluster/CutLine.svelte';
  import DeedMenu from '../cluster/DeedMenu.svelte';
  import {
    brokenLinks,
    type Choice,
    disksAfter,
    LINK_NOTE,
    linkChoices,
    partition,
    serverChoices,
  } from '../cluster/deedChoices.ts';
  import type { LabState } from './labState.svelte.ts';
  import RingHandles from '../cluster/RingHandles.svelte';

  interface Props {
    lab: LabState;
    /** The buttons below the ring. A lesson does without them. */
    hasActions?: boolean;
    notesOf?: ComponentProps<typeof ClusterView>['notesOf'];
  }

  const { lab, hasActions = true, notesOf = null }: Props = $props();

  /** Duration of the mark on a broken link, as time is played. */
  const BROKEN_REAL_MS = 1_500;

  interface Asked {
    readonly title: string;
    readonly choices: readonly Choice[];
    readonly note?: string;
    readonly anchor: DOMRect;
  }

  let ring: HTMLElement;
  let asked: Asked | null = $state.raw(null);
  const cluster = $derived(lab.cluster);
  const serverCount = $derived(cluster.servers.length);
  const disks = $derived(disksAfter(lab.executedCommands, serverCount));
  /** Links that were broken a moment ago. Their servers connect again at once, so nothing else would show it. */
  const broken = $derived(
    brokenLinks(
      lab.executedCommands,
      cluster.playhead.atMs - BROKEN_REAL_MS / cluster.playhead.slower,
    ),
  );

  function askServer(sid: number): void {
    const server = cluster.servers.find((each) => each.sid === sid);
    const disc = ring.querySelector(`[data-testid=member][data-sid="${sid}"]`);
    if (server === undefined || disc === null) return;
    const choices = serverChoices(server, disks.get(sid) ?? null, serverCount);
    asked = { title: `Server ${sid}`, choices, anchor: disc.getBoundingClientRect() };
  }

  function askLink(ends: readonly [number, number], handle: Element): void {
    const [one, other] = ends;
    const { picture } = cluster;
    const choices = linkChoices(ends, picture.cable(one, other), picture.cable(other, one));
    const around = handle.getBoundingClientRect();
    const middle = new DOMRect(around.x + around.width / 2, around.y + around.height / 2);
    asked = { title: `Link between ${one} and ${other}`, choices, note: LINK_NOTE, anchor: middle };
  }
</script>

<div class="picture" bind:this={ring}>
  <ClusterView {cluster} {notesOf} onwhy={askServer} askText="What happens to it?">
    {#snippet more(places, radius, words)}
      <RingHandles {places} {radius} picture={cluster.picture} {disks} {broken} onlink={askLink} />
      <ClientsOnRing {lab} {places} {radius} {words} />
      <CutLine
        {places}
        {radius}
        oncut={(one, other) => lab.executeAndPlay(partition(one, other))}
      />
    {/snippet}
  </ClusterView>
</div>
{#if hasActions}<Actions {lab} />{/if}
{#if lab.error !== null}<p class="problem" role="alert">{lab.error}</p>{/if}
{#if asked !== null}
  <DeedMenu
    {...asked}
    onchoose={(command) => {
      asked = null;
      lab.executeAndPlay(command);
    }}
    onclose={() => (asked = null)}
  />
{/if}

<style>
  .picture {
    display: flex;
    flex: 1;
    min-width: 0;
    min-height: 0;
    /* A finger that moves sideways draws, and one that moves up or down scrolls the page. */
    touch-action: pan-y;
    user-select: none;
  }
</style>
