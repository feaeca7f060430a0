<!-- The speaker's part of a hall: asks the audience, and shows its answers to everybody in the room. -->
<script lang="ts">
  import { onDestroy } from 'svelte';
  import { errorMessage } from '../../core/base/errors.ts';
  import type { TabClients } from '../../platform/browser/tabClients.ts';
  import type { QuestionDraft } from '../../room/audience/asker.ts';
  import type { Member, TabServerStatus } from '../../room/membership/admin.ts';
  import type { RoomSecret } from '../../room/membership/roomLink.ts';
  import ErrorText from '../design/ErrorText.svelte';
  import AnswerBars from './AnswerBars.svelte';
  import AskForm from './AskForm.svelte';
  import { nextLeaders } from './nextLeaders.ts';
  import { SpeakerState } from './speakerState.svelte.ts';

  interface Props {
    clients: TabClients;
    secret: RoomSecret;
    status: TabServerStatus;
    members: readonly Member[];
    /** This page has just invited an audience. */
    isInviting: boolean;
  }

  const { clients, secret, status, members, isInviting }: Props = $props();

  // None of them changes while the page is open.
  // svelte-ignore state_referenced_locally
  const hall = new SpeakerState(clients, Number(status.sid), secret);
  let isWriting = $state(false);
  let problem = $state('');
  /** The id of the question that was put away. */
  let hiddenId: string | null = $state(null);

  const phoneCount = $derived(members.reduce((sum, { clientCount }) => sum + clientCount, 0));
  const next = $derived(nextLeaders(status, members));
  const question = $derived(hall.question?.id === hiddenId ? null : hall.question);
  const outcome = $derived(question?.outcome ?? null);
  const elected = $derived(
    outcome === null || outcome.right === null ? null : question?.options[outcome.right],
  );
  const answerCount = $derived(hall.counts.reduce((sum, count) => sum + count, 0));

  $effect(() => hall.look(status));
  $effect(() => {
    if (isInviting) void attempt(hall.open());
  });
  onDestroy(() => hall.close());

  async function attempt(done: Promise<void>): Promise<void> {
    try {
      await done;
      problem = '';
    } catch (error) {
      problem = `That did not reach the servers: ${errorMessage(error)}`;
    }
  }

  async function ask(draft: QuestionDraft): Promise<void> {
    isWriting = false;
    await attempt(hall.ask(draft));
  }

  const askForLeader = (): Promise<void> =>
    ask({
      text: 'Who will lead next?',
      options: next.sids.map((sid) => `Server ${sid}`),
      leaderAfter: { epoch: Number(status.epoch), sids: next.sids },
    });

  const countText = (count: number, one: string, many: string): string =>
    `${count} ${count === 1 ? one : many}`;
</script>

{#if hall.isOpen}
  <section class="card" aria-labelledby="hall" data-testid="hall">
    <div class="row top">
      <h2 id="hall">Audience</h2>
      <span class="muted">{countText(phoneCount, 'phone', 'phones')} connected</span>
      {#if question === null || outcome !== null}
        <button
          class="primary"
          disabled={next.problem !== null}
          title={next.problem ?? undefined}
          onclick={askForLeader}
          data-testid="ask-leader"
        >
          Ask: who will lead next?
        </button>
        <button aria-expanded={isWriting} onclick={() => (isWriting = !isWriting)}>
          Ask something else
        </button>
      {/if}
      {#if question !== null}
        {#if outcome === null}
          <button onclick={() => attempt(hall.settle(null))}>End without an answer</button>
        {:else}
          <button onclick={() => (hiddenId = question.id)}>Put away</button>
        {/if}
      {/if}
    </div>
    {#if isWriting}<AskForm onask={ask} />{/if}
    {#if problem !== ''}<ErrorText>{problem}</ErrorText>{/if}
    {#if question !== null}
      <h3>{question.text}</h3>
      <AnswerBars
        options={question.options}
        counts={hall.counts}
        right={outcome?.right ?? null}
        onright={outcome === null && question.leaderAfter === null
          ? (option) => attempt(hall.settle(option))
          : null}
      />
      <p class="muted" role="status" data-testid="hall-news">
        {countText(answerCount, 'answer', 'answers')}.
        {#if question.leaderAfter !== null && outcome === null}
          Now close the tab of server {status.leader}, which leads.
        {:else if question.leaderAfter !== null}
          {elected ?? 'None of them'} was elected: the newest data wins, and among equals the highest
          number.
        {/if}
      </p>
    {/if}
  </section>
{/if}

<style>
  section {
    display: grid;
    gap: var(--space-2);
    padding: var(--space-3) var(--space-4);
  }

  .top {
    gap: var(--space-3);
  }

  h3 {
    font-size: var(--text-xl);
  }
</style>
