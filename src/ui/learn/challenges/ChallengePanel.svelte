<!-- A challenge above the lab: what to bring about, how it stands at the moment that was seen last, and the link that answers it. -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import type { Challenge } from '../../../lab/challenges/challenge.ts';
  import { compressForLink } from '../../../lab/packedText.ts';
  import type { Run } from '../../../lab/runText.ts';
  import { faultsText } from './faultsText.ts';
  import { JudgeLine } from './judgeLine.svelte.ts';
  import { challengeFragment } from './openChallenge.ts';
  import { rememberSolved } from './solved.ts';

  interface Props {
    challenge: Challenge;
    run: Run;
    /** The latest moment that the visitor has seen. What comes later is not given away. */
    seenMs: number;
    /** The run as a text, with the moment that is shown. */
    writeRun: () => Promise<string>;
    onrestart: () => void;
    onclose: () => void;
  }

  const { challenge, run, seenMs, writeRun, onrestart, onclose }: Props = $props();

  const judge = new JudgeLine();
  onMount(() => () => judge.close());
  $effect(() => judge.ask(challenge, run));

  const standing = $derived(
    judge.standings.findLast(({ timeMs }) => timeMs <= seenMs) ?? judge.standings[0],
  );
  const isSolved = $derived(standing?.isSolved === true);
  $effect(() => {
    if (standing?.isSolved === true) rememberSolved(challenge.id, standing.faultCount);
  });

  let link = $state('');
  let told = $state('');
  $effect(() => {
    void run;
    untrack(() => {
      link = '';
      told = '';
    });
  });

  async function copyAnswer(): Promise<void> {
    const page = location.href.replace(/#.*/, '');
    link = `${page}${challengeFragment(challenge.id)}&run=${await compressForLink(await writeRun())}`;
    try {
      await navigator.clipboard.writeText(link);
      told = 'Copied.';
    } catch {
      // The browser may forbid it. The link stands there to be copied by hand.
      told = 'Select the link and copy it.';
    }
  }
</script>

<section class="card" class:solved={isSolved} aria-labelledby="challenge" data-testid="challenge">
  <div class="words">
    <h2 id="challenge">{challenge.task}</h2>
    <p role="status" data-testid="standing">
      {#if judge.hasFailed}
        The judge could not be loaded. Reload the page to try again.
      {:else if isSolved}
        <strong>Solved with {faultsText(standing?.faultCount ?? 0)}.</strong>
        {standing?.text}
      {:else}
        {standing?.text ?? ''}
      {/if}
    </p>
  </div>
  <p class="count" data-testid="faults">
    <strong>{standing?.faultCount ?? 0}</strong> of at most {faultsText(challenge.faultLimit)}
    <span class="muted">best known: {challenge.bestFaultCount}</span>
  </p>
  <div class="row buttons">
    {#if isSolved}
      <button class="primary" onclick={() => void copyAnswer()} data-testid="copy-answer">
        Copy your answer
      </button>
    {/if}
    <button onclick={onrestart} data-testid="restart-challenge">Start again</button>
    <button onclick={onclose}>Close</button>
  </div>
  {#if link !== ''}
    <p class="row link">
      <input
        readonly
        value={link}
        aria-label="Link to your answer"
        data-testid="answer-link"
        onfocus={({ currentTarget }) => currentTarget.select()}
      />
      <span role="status">{told}</span>
    </p>
  {/if}
</section>

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto auto;
    gap: var(--space-1) var(--space-4);
    align-items: center;
    padding: var(--space-2) var(--space-4);
    border-inline-start: 0.3rem solid var(--accent);
  }

  .solved {
    border-color: var(--follower);
    background: var(--follower-soft);
  }

  h2 {
    text-wrap: pretty;
  }

  p {
    font-size: var(--text-sm);
  }

  .count span {
    display: block;
  }

  .buttons button {
    padding: var(--space-1) var(--space-3);
    font-size: var(--text-sm);
  }

  .link {
    flex-wrap: nowrap;
    grid-column: 1 / -1;
  }

  input {
    flex: 1;
    min-width: 0;
  }

  @container (max-width: 58rem) {
    section {
      grid-template-columns: minmax(0, 1fr) auto;
    }

    .words {
      grid-column: 1 / -1;
    }
  }
</style>
