<!-- The cluster view of a lab run, connected to the run's faults and clients. -->
<script lang="ts">
  import Scissors from '@lucide/svelte/icons/scissors';
  import Zap from '@lucide/svelte/icons/zap';
  import { formatFault } from '../../../../faults/fault.ts';
  import { countServersAfter, serversUpTo } from '../../membership/serverIds.ts';
  import ClusterView from '../../../../ui/views/cluster/ClusterView.svelte';
  import FaultList from '../../../../ui/views/cluster/FaultList.svelte';
  import type { FaultControls, SeatActionOf } from '../../../../ui/views/cluster/types.ts';
  import ErrorText from '../../../../ui/base/design/ErrorText.svelte';
  import { pageSize } from '../../../../ui/base/util/pageSize.svelte.ts';
  import { activeFaults, clientMarks, parseCommands, recentResets } from './labClusterModel.ts';
  import { createInsideReader } from './labInside.ts';
  import type { LabState } from './labState.svelte.ts';
  import { membersMenu } from './membersMenu.ts';
  import { getSessionTimeout } from '../../../../ui/state/shownTimeouts.ts';

  interface Props {
    lab: LabState;
    /** `all`: also a row of buttons and the active faults. `menus`: menus and gestures only. `none`: no faults. */
    controls?: 'all' | 'menus' | 'none';
    /** Adds the membership commands to the servers' menus. */
    canChangeMembers?: boolean;
    /** Replaces a server's state line, unless the result is empty. */
    linesOf?: ((sid: number) => readonly string[]) | undefined;
    /** A button that asks the user to act on a server. */
    promptOf?: SeatActionOf | undefined;
  }

  const { lab, controls = 'all', canChangeMembers = false, linesOf, promptOf }: Props = $props();

  /** How long a link that was reset stays marked during playback, in real time. */
  const RESET_MARK_MS = 1_500;

  const { cluster } = $derived(lab);
  const inside = $derived(createInsideReader(lab));
  const { playhead, servers } = $derived(cluster);
  const commands = $derived(parseCommands(lab.executedCommands));
  const initialCount = $derived(lab.run.setup.participantCount + lab.run.setup.observerCount);
  const nextId = $derived(
    1 + commands.reduce((count, { command }) => countServersAfter(command, count), initialCount),
  );
  const active = $derived(activeFaults(commands, serversUpTo(initialCount)));
  const resets = $derived(
    recentResets(commands, playhead.viewMs - RESET_MARK_MS / playhead.slowdown),
  );
  const hasResets = $derived(resets.length > 0);
  const faults = $derived(hasResets ? [...active, ...resets] : active);
  /**
   * The faults that are listed beside Heal. A server's own faults are left out, because its card shows them and
   * `heal` does not end them.
   */
  const networkFaults = $derived(active.filter(({ part }) => /^(from|session) /.test(part)));
  const clients = $derived(
    clientMarks(lab.clients, commands, lab.clientMessages, playhead.atMs, (id) =>
      getSessionTimeout(cluster, id),
    ),
  );

  const faultControls: FaultControls = {
    inject: (fault) => lab.executeAndPlay(formatFault(fault)),
    processOf: ({ presence }) => {
      if (presence === 'silent') return 'frozen';
      return presence === 'here' ? 'running' : 'down';
    },
    clientsOf: (sid) =>
      Promise.resolve(lab.clients.filter(({ server }) => server === sid).map(({ name }) => name)),
    moreItemsOf: (server) =>
      canChangeMembers
        ? [membersMenu({ server, servers, nextId, execute: (line) => lab.executeAndPlay(line) })]
        : [],
  };
  const { inject, processOf } = faultControls;

  const isStandalone = $derived(servers.length === 1);
  /**
   * The serving leader with the highest epoch. There can be two leaders, because a leader that is cut off does not
   * know at once that it was replaced.
   */
  const leader = $derived(
    servers
      .filter(({ state, picture }) => (state === 'LEADING' || isStandalone) && picture?.serving)
      .toSorted((a, b) => Number(b.epoch ?? 0) - Number(a.epoch ?? 0))[0],
  );
  const down = $derived(
    servers
      .filter((each) => each.standing !== 'removed' && processOf(each) === 'down')
      .map(({ sid }) => sid),
  );
</script>

{#snippet footer(partition: (sid: number) => void)}
  {const small = $derived(pageSize.isNarrow)}
  <button
    class={{ small }}
    disabled={leader === undefined}
    onclick={() => leader && inject({ verb: 'crash', servers: [leader.sid] })}
    data-destructive
    data-single-click
    data-testid={leader === undefined ? null : 'crash-leader'}
  >
    <Zap />{isStandalone ? 'Crash the server' : 'Crash the leader'}
  </button>
  {#if !isStandalone && networkFaults.length === 0}
    <button class={{ small }} onclick={() => partition(leader?.sid ?? 1)} data-testid="partition">
      <Scissors />Partition…
    </button>
  {/if}
  {#if down.length > 1}
    <button
      class={{ small }}
      onclick={() => inject({ verb: 'start', servers: down })}
      data-single-click
      data-testid="start-all"
    >
      Start all
    </button>
  {/if}
  <FaultList faults={networkFaults}>
    <button
      class="small"
      onclick={() => inject({ verb: 'heal' })}
      data-single-click
      data-testid="heal"
    >
      Heal
    </button>
  </FaultList>
  {#if lab.error !== null}<ErrorText>{lab.error}</ErrorText>{/if}
{/snippet}

<ClusterView
  {cluster}
  {faults}
  {clients}
  {linesOf}
  {promptOf}
  {inside}
  controls={controls === 'none' ? null : faultControls}
  footer={controls === 'all' ? footer : undefined}
/>
