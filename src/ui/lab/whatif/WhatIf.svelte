<!-- The possible futures of the shown moment, and all versions of the run so far. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { firstCommandAfterFork } from '../../../lab/branches.ts';
  import { chooseFutureCount } from '../../../lab/futureCount.ts';
  import type { FutureFault } from '../../../lab/futures.ts';
  import { virtualTimeText } from '../../util/timeText.ts';
  import type { LabState } from '../labState.svelte.ts';
  import BranchesPanel from './BranchesPanel.svelte';
  import FuturesPanel from './FuturesPanel.svelte';
  import { outcomeText } from './futureText.ts';
  import type { WhatIfState } from './whatIfState.svelte.ts';

  interface Props {
    lab: LabState;
    whatIf: WhatIfState;
  }

  const { lab, whatIf }: Props = $props();

  /** The page passes many moments while it opens and while time is dragged. Only where it stays is worth a Worker. */
  const SETTLE_MS = 250;

  let turn: FutureFault = $state('powerCut');

  const stands = $derived(!lab.cluster.playhead.isPlaying);
  /** Identifies the question. Null while the run is playing, since there is no fixed moment then. */
  const asked = $derived(stands ? JSON.stringify([turn, lab.position]) : null);
  /** The question that the futures of `whatIf` belong to. */
  let answered: string | null = $state(null);
  const count = $derived(stands ? chooseFutureCount(turn, lab.position.eventCount) : 0);

  $effect(() => {
    const { run } = lab;
    if (asked === null) return;
    const timer = setTimeout(() => {
      answered = asked;
      whatIf.askFutures({ run, position: lab.position, turn, count });
    }, SETTLE_MS);
    return () => clearTimeout(timer);
  });

  const isBranched = $derived(lab.branches.all.length > 1);
  $effect(() => {
    const { branches } = lab;
    if (isBranched) untrack(() => whatIf.askOutcomes(branches));
  });

  const rows = $derived(
    lab.branches.all.map((branch) => {
      const outcome = whatIf.outcomeOf(branch.run);
      return {
        id: branch.id,
        deed: firstCommandAfterFork(branch),
        atText: branch.fork === null ? '' : `at ${virtualTimeText(branch.fork.position.timeMs)}`,
        outcome: outcome === null ? null : outcomeText(outcome),
        isShown: branch.id === lab.branches.current,
      };
    }),
  );
</script>

<div class="card">
  <FuturesPanel
    {turn}
    voterCount={lab.run.setup.participantCount}
    futures={stands && answered === asked ? whatIf.futures : []}
    {count}
    problem={stands ? whatIf.problem : 'Stop time to see what can come next.'}
    onturn={(next) => (turn = next)}
  />
  <BranchesPanel branches={rows} onturn={(id) => void lab.switchToBranch(id)} />
</div>

<style>
  .card {
    display: grid;
    gap: var(--space-3);
    padding: var(--space-3);
  }
</style>
