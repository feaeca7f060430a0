<!-- Shows the moment of no return of the newest write, above its place on the ribbon. -->
<script lang="ts">
  import { chooseFutureCount } from '../../../lab/futureCount.ts';
  import { findLastWriteIndex } from '../../../lab/scriptWrites.ts';
  import type { Run } from '../../../lab/runText.ts';
  import type { LabState } from '../labState.svelte.ts';
  import ReturnCurves from './ReturnCurves.svelte';
  import type { WhatIfState } from './whatIfState.svelte.ts';

  interface Props {
    lab: LabState;
    whatIf: WhatIfState;
    xOf: (atMs: number) => number;
    width: number;
  }

  const { lab, whatIf, xOf, width }: Props = $props();

  /** Under load the next write comes before anybody could read the answer for this one. */
  const SETTLE_MS = 250;

  const at = $derived(findLastWriteIndex(lab.run, lab.position));
  /** The write that `curves` are about. */
  let asked: { readonly timeMs: number; readonly key: string } | null = $state.raw(null);

  $effect(() => {
    const { run } = lab;
    if (at === null) {
      asked = null;
      return;
    }
    const timer = setTimeout(() => ask(run, at), SETTLE_MS);
    return () => clearTimeout(timer);
  });

  function ask(run: Run, writeAt: number): void {
    const deed = run.commands[writeAt];
    // Later deeds do not change the answer.
    const key = JSON.stringify([run.setup, run.commands.slice(0, writeAt + 1)]);
    if (deed === undefined || key === asked?.key) return;
    asked = { timeMs: deed.timeMs, key };
    const count = chooseFutureCount('nothing', Math.min(deed.eventCount, lab.position.eventCount));
    whatIf.askNoReturn({ run, at: writeAt, count });
  }
</script>

{#if asked !== null && whatIf.curves !== null}
  <ReturnCurves
    curves={whatIf.curves}
    askedMs={asked.timeMs}
    momentMs={lab.cluster.playhead.momentMs ?? 0}
    {xOf}
    {width}
    onmove={(atMs) => lab.show(atMs)}
  />
{/if}
