<!-- The page of a phone in a hall: who leads, whether it is connected, a question to answer, and a number that all share. -->
<script lang="ts">
  import { NO_ANSWER_REASON, UNREACHABLE_REASON } from '../../room/transport/relayConnection.ts';
  import AnswerBars from './AnswerBars.svelte';
  import type { AudienceState } from './audienceState.svelte.ts';

  interface Props {
    audience: AudienceState;
  }

  const { audience }: Props = $props();

  const question = $derived(audience.question);
  const outcome = $derived(question?.outcome ?? null);
  /** Why the last tap did not arrive; empty if it did. */
  let tapProblem = $state('');

  const verdict = $derived.by(() => {
    if (question === null || outcome === null) return '';
    const answer = outcome.right === null ? null : question.options[outcome.right];
    if (answer === null || answer === undefined) return 'It was none of these.';
    if (audience.chosen === null) return `The answer is: ${answer}.`;
    return audience.chosen === outcome.right
      ? 'You were right!'
      : `Not this time. It is: ${answer}.`;
  });

  async function tap(): Promise<void> {
    try {
      await audience.tap();
      tapProblem = '';
    } catch {
      tapProblem = 'That did not reach a server. Try again in a moment.';
    }
  }
</script>

<main>
  <h1>Tabkeeper</h1>
  <section class="card" aria-label="Connection">
    <p class="state" role="status" data-testid="audience-state" data-server={audience.server}>
      {#if audience.server !== null}
        <span class="dot on" aria-hidden="true">●</span> You read from server {audience.server}
      {:else if audience.leader === null}
        <span class="dot" aria-hidden="true">○</span> Looking for a server …
      {:else}
        <span class="dot" aria-hidden="true">○</span> Moving to another server …
      {/if}
    </p>
    {#if audience.roomServerProblem !== null && audience.server === null}
      <p class="muted">
        The room server connects this page with the speaker’s, but {audience.roomServerProblem}.
        {#if audience.roomServerProblem === NO_ANSWER_REASON || audience.roomServerProblem === UNREACHABLE_REASON}
          Check this phone’s network.
        {/if}
        This page tries again by itself.
      </p>
    {:else if audience.leader !== null && audience.server === null}
      <p class="muted">A server answers only while more than half of them can reach each other.</p>
    {:else if audience.leader !== null}
      <p class="leader" data-testid="audience-leader" data-leader={audience.leader}>
        <span aria-hidden="true">★</span> Server {audience.leader} leads
      </p>
      {#if audience.formerLeader !== null}
        <p class="muted">
          Server {audience.formerLeader} led before. The others have elected a new leader, and nothing
          was lost.
        </p>
      {:else}
        <p class="muted">
          Each server is a browser tab in this room. They all keep the same data. One of them leads.
        </p>
      {/if}
    {:else}
      <p class="muted">The speaker’s page must be open. This page connects by itself.</p>
    {/if}
  </section>

  {#if question !== null}
    <section class="card" aria-labelledby="question" data-testid="audience-question">
      <h2 id="question">{question.text}</h2>
      {#if outcome === null}
        <div class="options" role="group" aria-labelledby="question">
          {#each question.options as option, index (index)}
            <button aria-pressed={audience.chosen === index} onclick={() => audience.answer(index)}>
              {option}
            </button>
          {/each}
        </div>
        <p class="muted" role="status">
          {audience.chosen === null
            ? 'Nobody sees who answered what.'
            : 'Your answer counts. You can change it until the speaker ends the question.'}
        </p>
      {:else}
        <p class="verdict" role="status" data-testid="verdict">{verdict}</p>
        <AnswerBars
          options={question.options}
          counts={outcome.counts}
          right={outcome.right}
          own={audience.chosen}
        />
        {#if question.leaderAfter !== null}
          <p class="muted">
            The server with the newest data leads. If several have it, the highest number wins.
          </p>
        {/if}
      {/if}
    </section>
  {/if}

  {#if audience.count !== null}
    <section class="card counter" aria-labelledby="counter">
      <h2 id="counter">Taps in this room</h2>
      <p class="number" data-testid="counter">{audience.count}</p>
      <button class="primary" disabled={audience.server === null} onclick={tap}>Add one</button>
      <p class="muted" role="status">
        {tapProblem || 'Every server has the same number, whichever you read from.'}
      </p>
    </section>
  {/if}
</main>

<style>
  main {
    display: grid;
    gap: var(--space-4);
    max-width: 30rem;
    margin: 0 auto;
    padding: var(--space-4);
  }

  h1 {
    font-size: var(--text-md);
    font-weight: 750;
  }

  h2 {
    font-size: var(--text-lg);
  }

  section {
    display: grid;
    gap: var(--space-3);
  }

  .state {
    font-size: var(--text-lg);
    font-weight: 650;
  }

  .dot {
    color: var(--text-muted);
  }

  .dot.on {
    color: var(--follower);
  }

  .leader {
    font-size: var(--text-lg);
    color: var(--leader);
  }

  .options {
    display: grid;
    gap: var(--space-2);
  }

  /* Large enough for a thumb. */
  button {
    min-height: 3rem;
    font-size: var(--text-lg);
  }

  button[aria-pressed='true'] {
    background: var(--accent);
    color: var(--on-accent);
  }

  .verdict {
    font-size: var(--text-xl);
    font-weight: 650;
  }

  .counter {
    text-align: center;
  }

  .number {
    font-size: var(--huge);
    font-weight: 750;
    font-variant-numeric: tabular-nums;
  }
</style>
