<!-- The faults of a room on its ring. Who controls the room gets a menu for each server and link. -->
<script lang="ts">
  import type { ControlAdmin, RoomFault } from '../../room/membership/admin.ts';
  import type { ClusterState } from '../state/clusterState.svelte.ts';
  import { brokenOf, cableOf, clientChoices, disksOf, tabChoices } from './roomFaults.ts';
  import CutLine from './CutLine.svelte';
  import { type Choice, linkChoices, partition, serverChoices } from './deedChoices.ts';
  import DeedMenu from './DeedMenu.svelte';
  import RingHandles from './RingHandles.svelte';
  import type { Point } from './ringLayout.ts';

  interface Props {
    cluster: ClusterState;
    places: readonly (Point & { readonly sid: number })[];
    radius: number;
    faults: readonly RoomFault[];
    /** Null if this tab does not control the room. */
    control: ControlAdmin | null;
    onrefused: (reason: string | null) => void;
  }

  const { cluster, places, radius, faults, control, onrefused }: Props = $props();

  let asked: { title: string; choices: readonly Choice[]; anchor: DOMRect } | null =
    $state.raw(null);

  const picture = $derived({ cable: cableOf(faults) });
  const present = $derived(
    cluster.servers.filter(
      ({ sid, presence }) => presence !== 'absent' || faults.some(({ server }) => server === sid),
    ),
  );
  const herePlaces = $derived(
    places.filter((place) => present.some(({ sid }) => sid === place.sid)),
  );

  function askServer(sid: number, handle: Element): void {
    const isFrozen = faults.some(({ server, part }) => server === sid && part === 'sleep');
    const isDown = faults.some(({ server, part }) => server === sid && part === 'life');
    const presence = isFrozen ? 'silent' : isDown ? 'closed' : 'here';
    const disk = disksOf(faults).get(sid) ?? null;
    const others = present.map((server) => server.sid).filter((other) => other !== sid);
    const choices = [...serverChoices({ sid, presence }, disk, 1), ...tabChoices(sid, others)];
    const menu = { title: `Server ${sid}`, choices, anchor: handle.getBoundingClientRect() };
    asked = menu;
    if (presence !== 'here') return;
    void control?.sessionsAt(sid).then((sessions) => {
      if (asked === menu) asked = { ...menu, choices: [...choices, ...clientChoices(sessions)] };
    });
  }

  function askLink(ends: readonly [number, number], handle: Element): void {
    const [one, other] = ends;
    const there = picture.cable(one, other);
    const choices = linkChoices(ends, there, picture.cable(other, one));
    const around = handle.getBoundingClientRect();
    const anchor = new DOMRect(around.x + around.width / 2, around.y + around.height / 2);
    asked = { title: `Link between ${one} and ${other}`, choices, anchor };
  }
</script>

<RingHandles
  places={herePlaces}
  {radius}
  {picture}
  disks={disksOf(faults)}
  broken={brokenOf(faults)}
  onlink={control === null ? null : askLink}
/>
{#if control !== null}
  <CutLine
    places={herePlaces}
    {radius}
    oncut={(one, other) => void control.fault(partition(one, other)).then(onrefused)}
  />
  {#each herePlaces as { sid, x, y } (sid)}
    <button
      class="break"
      style:left="{x + 0.9 * radius}px"
      style:top="{y + 0.35 * radius}px"
      aria-label="Break or mend server {sid}"
      title="Break or mend it"
      onclick={({ currentTarget }) => askServer(sid, currentTarget)}
      data-testid="server-handle"
      data-sid={sid}
    >
      ⚡
    </button>
  {/each}
{/if}
{#if asked !== null && control !== null}
  <DeedMenu
    {...asked}
    onchoose={(command) => {
      asked = null;
      void control.fault(command).then(onrefused);
    }}
    onclose={() => (asked = null)}
  />
{/if}

<style>
  .break {
    position: absolute;
    z-index: 1;
    display: grid;
    place-items: center;
    width: 1.5rem;
    height: 1.5rem;
    padding: 0;
    border-radius: 50%;
    font-size: var(--text-sm);
    translate: -50% -50%;
  }
</style>
