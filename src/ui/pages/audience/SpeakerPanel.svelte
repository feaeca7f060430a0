<!-- The polls in a room's Demo tab: asks the phones a question and shows their answers. -->
<script lang="ts">
  import Smartphone from '@lucide/svelte/icons/smartphone';
  import { untrack } from 'svelte';
  import { escapeControls } from '../../../core/base/userText.ts';
  import { errorMessage } from '../../../core/base/errors.ts';
  import { PollConflictError, type QuestionDraft } from '../../../room/audience/asker.ts';
  import type { Leftover } from '../../../room/audience/deletePolls.ts';
  import type { Member, TabServerStatus } from '../../../room/membership/admin.ts';
  import EmptyState from '../../base/design/EmptyState.svelte';
  import ErrorText from '../../base/design/ErrorText.svelte';
  import Notice from '../../base/design/Notice.svelte';
  import AnswerBars from './AnswerBars.svelte';
  import AskForm from './AskForm.svelte';
  import { nextLeaders } from './nextLeaders.ts';
  import type { SpeakerState } from './speakerState.svelte.ts';
  import { NEW_QUESTION } from './unaskedQuestion.ts';

  interface Props {
    speaker: SpeakerState;
    status: TabServerStatus;
    members: readonly Member[];
    /** The user of this page has asked for polls. */
    isInviting: boolean;
    /**
     * The name of the demo's lock holder, if closing the leader's tab would also stop that worker.
     */
    holderWithLeader: string | null;
  }

  const { speaker, status, members, isInviting, holderWithLeader }: Props = $props();

  let error: string | null = $state(null);
  let leftovers: readonly Leftover[] = $state.raw([]);

  const isServing = $derived(status.serving);
  const phoneCount = $derived(members.reduce((sum, { clientCount }) => sum + clientCount, 0));
  const candidates = $derived(nextLeaders(status, members));
  const { question, unasked, isAsking } = $derived(speaker);
  const outcome = $derived(question?.outcome ?? null);
  const answerCount = $derived(speaker.counts.reduce((sum, count) => sum + count, 0));

  $effect(() => {
    if (isInviting && isServing && !speaker.isOpen) untrack(() => void report(speaker.open()));
  });

  async function report(request: Promise<void>): Promise<void> {
    leftovers = [];
    try {
      await request;
      error = null;
    } catch (cause) {
      error =
        cause instanceof PollConflictError
          ? `${cause.message} Your question was not asked.`
          : `The request failed: ${errorMessage(cause)}`;
    }
  }

  async function remove(): Promise<void> {
    leftovers = await speaker.remove();
  }

  const ask = (draft: QuestionDraft): void => void report(speaker.ask(draft));

  const askForLeader = (): void =>
    ask({
      text: 'Who will lead next?',
      options: candidates.sids.map((sid) => `Server ${sid}`),
      leaderAfter: { epoch: Number(status.epoch), sids: candidates.sids },
    });
</script>

{#snippet askButtons()}
  <button
    disabled={candidates.problem !== null || isAsking}
    onclick={askForLeader}
    data-testid="ask-leader"
  >
    Ask who will lead next
  </button>
  <button onclick={() => (speaker.unasked = NEW_QUESTION)}>Ask something else</button>
{/snippet}

<div class="scroll padded" data-testid="speaker">
  <!--
    Hide the count without a quorum. The phones then keep their peer links, but are not connected to
    a server.
  -->
  {#if isServing}
    <p class="muted">
      <Smartphone />
      {phoneCount === 1 ? '1 phone connected' : `${phoneCount} phones connected`}
    </p>
  {/if}
  {#if error !== null}<ErrorText ondismiss={() => (error = null)}>{error}</ErrorText>{/if}
  {#if leftovers.length > 0}
    <Notice ondismiss={() => (leftovers = [])} data-testid="polls-left">
      This room’s polls and their counter were deleted.
      {#each leftovers as { path, cause } (path)}
        <p>
          {#if cause === 'otherRoom'}
            {path} remains, because its ACL lets only the room that was backed up delete it. It
            holds polls of Tabkeeper 2, which are no longer used.
          {:else}
            {path} remains, because it has other znodes. You can delete it in the Data tab.
          {/if}
        </p>
      {/each}
    </Notice>
  {/if}
  {#if unasked !== null}
    <AskForm
      question={unasked}
      {isAsking}
      isPollOpen={question?.outcome === null}
      onedit={(edited) => (speaker.unasked = edited)}
      onask={ask}
      oncancel={() => (speaker.unasked = null)}
    />
  {:else if question === null}
    <EmptyState title="Ask your audience" actions={askButtons}>
      {candidates.problem ??
        'The question appears on every audience page, and the answers appear here.'}
    </EmptyState>
  {/if}
  <!--
    The current question also stays visible below the form, so that the user sees what the new
    question would replace.
  -->
  {#if question !== null}
    <h2>{escapeControls(question.text)}</h2>
    {#if question.isRepeated === true && outcome === null}
      <Notice role="note" data-testid="poll-repeated">
        This poll was open when the data was copied from another room. Only that room can read its
        answers, so it is being asked again.
      </Notice>
    {/if}
    <AnswerBars
      options={question.options.map(escapeControls)}
      counts={speaker.counts}
      right={outcome?.right ?? null}
      onright={
        outcome === null && question.leaderAfter === null
          ? (option) => report(speaker.settle(option))
          : null
      }
    />
    <p class="muted" role="status" data-testid="poll-status">
      {answerCount === 1 ? '1 answer.' : `${answerCount} answers.`}
      {#if question.leaderAfter !== null && outcome === null}
        Now crash or close the leader, and watch the election.
        {#if holderWithLeader !== null}
          Closing it also ends {holderWithLeader}, who holds the lock, so the lock will move.
        {/if}
      {:else if question.leaderAfter !== null && outcome?.right !== null}
        The server with the newest log is elected. In a tie, the highest id wins.
      {/if}
    </p>
    <div class="row">
      {#if outcome === null}
        <button onclick={() => report(speaker.settle(null))} data-destructive>
          End without an answer
        </button>
      {:else if unasked === null}
        {@render askButtons()}
        <button class="ghost" onclick={() => report(speaker.clear())} data-destructive>
          Clear
        </button>
      {/if}
    </div>
    {#if outcome !== null && unasked === null && candidates.problem !== null}
      <p class="muted small">{candidates.problem}</p>
    {/if}
  {/if}
  {#if speaker.isOpen && speaker.mayRemove && question?.outcome !== null && unasked === null}
    <p class="muted small">
      <button class="link" disabled={!isServing} onclick={() => report(remove())} data-destructive>
        Remove polls
      </button>
      deletes their znodes and the counter, also from the phones.
    </p>
  {/if}
</div>

<style>
  .scroll {
    display: flex;
    flex-direction: column;
    gap: var(--space-3);
  }

  h2 {
    font-size: var(--text-lg);
    overflow-wrap: anywhere;
  }
</style>
