<!-- The challenge that the address names, above the lab, with what it needs of the lab. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { buildChallengeRun, getChallengeStartView } from '../../lab/challenges/challenge.ts';
  import { CHALLENGES } from '../../lab/challenges/challenges.ts';
  import { extractEncodedRun } from '../../lab/packedText.ts';
  import ChallengePanel from '../learn/challenges/ChallengePanel.svelte';
  import type { LabState } from './labState.svelte.ts';
  import { runAsText } from './share/runSharing.ts';

  interface Props {
    lab: LabState;
    id: string;
    /** Whether the lab began with this challenge's run. */
    isOpened: boolean;
    onclose: () => void;
  }

  const { lab, id, isOpened, onclose }: Props = $props();

  const challenge = $derived(CHALLENGES.find((each) => each.id === id) ?? null);

  function start(): void {
    if (challenge === null) return;
    lab.cluster.playhead.pause();
    void lab.open(buildChallengeRun(challenge), undefined, getChallengeStartView(challenge));
  }

  // An answer in the address brings its own run.
  $effect(() => {
    if (challenge !== null && !isOpened && extractEncodedRun(location.hash) === null)
      untrack(start);
  });
</script>

{#if challenge === null}
  <p role="alert">There is no such challenge here.</p>
{:else}
  {#key challenge}
    <ChallengePanel
      {challenge}
      run={lab.run}
      seenMs={lab.seenMs}
      writeRun={() => runAsText(lab.run, lab.position)}
      onrestart={start}
      {onclose}
    />
  {/key}
{/if}
