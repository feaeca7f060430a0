<!-- The "What if?" tab: how the moment shown could continue, when the last write became safe, and the run's branches. -->
<script lang="ts">
  import { counted } from '../../../../../events/narration/index.ts';
  import { firstCommandAfterFork } from '../../../branches.ts';
  import type { ContinuationFault } from '../../../continuations.ts';
  import ErrorText from '../../../../../ui/base/design/ErrorText.svelte';
  import { virtualTimeText } from '../../../../../ui/base/util/timeText.ts';
  import type { LabState } from '../labState.svelte.ts';
  import DurabilityChart from './DurabilityChart.svelte';
  import type { WhatIfState } from './whatIfState.svelte.ts';
  import {
    describeOutages,
    describeOutcome,
    describeWrite,
    explainShortOutages,
    tallyContinuations,
  } from './whatIfText.ts';

  interface Props {
    lab: LabState;
    whatIf: WhatIfState;
    isActive: boolean;
  }

  const { lab, whatIf, isActive }: Props = $props();

  const branchNote = $derived(
    explainShortOutages(
      lab.branches.all.flatMap(({ run }) => whatIf.outcomes.get(run) ?? []),
      lab.run.setup.pace,
    ),
  );

  /**
   * The slider's leftmost position is this long after the write's command. At an earlier moment,
   * the chart would switch to the previous write.
   */
  const AFTER_REQUEST_MS = 0.01;
  const FAULTS: readonly (readonly [ContinuationFault, string])[] = [
    ['leaderCrashes', 'Leader crashes'],
    ['powerCut', 'Power fails'],
    ['nothing', 'Nothing fails'],
  ];

  $effect(() => (isActive ? whatIf.simulateContinuations() : undefined));
  $effect(() => (isActive ? whatIf.simulateLastWrite() : undefined));
  $effect(() => (isActive ? whatIf.simulateBranches() : undefined));

  const { continuations, write, curves } = $derived(whatIf);

  function ask(fault: ContinuationFault): void {
    lab.cluster.playhead.pause();
    whatIf.fault = fault;
  }
</script>

<div class="scroll">
  <section class="padded stack continuations" data-testid="continuations">
    <h2>What could happen next</h2>
    <div class="segmented">
      {#each FAULTS as [fault, label] (fault)}
        <button
          aria-pressed={whatIf.fault === fault}
          onclick={() => ask(fault)}
          data-testid="what-if-{fault}"
        >
          {label}
        </button>
      {/each}
    </div>
    {#if whatIf.error !== null}
      <ErrorText>The simulation failed. {whatIf.error}</ErrorText>
    {:else if !whatIf.isPaused}
      <p class="muted">
        <button class="link" onclick={() => ask(whatIf.fault)}>Pause</button> to see how this moment
        could continue.
      </p>
    {:else if continuations.length === 0}
      <p class="muted">Simulating…</p>
    {:else}
      <div class="tallies">
        {#each tallyContinuations(continuations) as { label, count } (label)}
          <span>{label}</span>
          <span class="bar">
            <span style:width="{(count / whatIf.continuationCount) * 100}%"></span>
          </span>
          <strong>{count}</strong>
        {/each}
      </div>
      <p class="muted small">
        {describeOutages(continuations)}
        Based on {counted(continuations.length, 'run')} from this moment, each with its own random
        timing.
        {explainShortOutages(continuations, lab.run.setup.pace)}
      </p>
    {/if}
  </section>

  <section class="padded stack">
    <div class="row">
      <h2 class="grow">When the last write became safe</h2>
      {#if write !== null}
        <span class="small muted truncate" translate="no">
          {describeWrite(write.command)}
        </span>
      {/if}
    </div>
    {#if write === null}
      <p class="muted">Create a znode first. You can then replay its write in close-up.</p>
    {:else if curves === null}
      <p class="muted">Simulating…</p>
    {:else}
      <DurabilityChart
        {curves}
        shownMs={lab.position.timeMs - write.timeMs}
        onshow={(afterMs) => lab.show(write.timeMs + Math.max(afterMs, AFTER_REQUEST_MS))}
      />
    {/if}
  </section>

  <section class="padded stack" data-testid="branches">
    <h2>Branches</h2>
    {#if lab.branches.all.length === 1}
      <p class="muted">
        Go back on the timeline and do something else. Both versions stay here, to compare.
      </p>
    {:else}
      <div class="branches">
        {#each lab.branches.all as branch (branch.id)}
          {const outcome = $derived(whatIf.outcomes.get(branch.run))}
          {const command = $derived(firstCommandAfterFork(branch))}
          <button
            class="pick"
            aria-current={branch.id === lab.branches.current ? 'true' : undefined}
            onclick={() => void lab.switchToBranch(branch.id)}
            data-testid="branch"
          >
            <span class="row">
              {#if branch.fork === null}
                <strong>Original run</strong>
              {:else}
                {#if command === null}
                  <strong class="grow">No further commands</strong>
                {:else}
                  <strong class="mono grow truncate" translate="no">{command}</strong>
                {/if}
                <span class="muted small">at {virtualTimeText(branch.fork.position.timeMs)}</span>
              {/if}
            </span>
            <span class="muted small">
              {#if outcome !== undefined}
                {describeOutcome(outcome)}
              {:else if whatIf.comparedRuns.includes(branch.run)}
                Simulating…
              {:else}
                Open it to see how it ends.
              {/if}
            </span>
          </button>
        {/each}
      </div>
      {#if branchNote !== ''}<p class="muted small">{branchNote}</p>{/if}
    {/if}
  </section>
</div>

<style>
  section {
    gap: var(--space-2);
  }

  section + section {
    border-top: 1px solid var(--border);
  }

  /* A fixed minimum height keeps the chart below from moving while its slider changes these results. */
  .continuations {
    min-height: 13.5rem;
  }

  .segmented > button {
    flex: 1 1 auto;
    padding-inline: var(--space-1);
  }

  .tallies {
    display: grid;
    grid-template-columns: max-content 1fr 2rem;
    gap: var(--space-1) var(--space-3);
    align-items: center;
  }

  .tallies strong {
    font-variant-numeric: tabular-nums;
    text-align: end;
  }

  .bar,
  .bar span {
    display: block;
    height: 0.5rem;
    border-radius: 0.25rem;
    background: var(--surface-muted);
  }

  .bar span {
    background: var(--accent);
  }

  .branches {
    margin-inline: calc(-1 * var(--space-2));
  }

  .branches button.pick {
    grid-template-columns: minmax(0, 1fr);
  }
</style>
