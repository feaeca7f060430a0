<!-- A room's Demo tab: the demo or its introduction, and the audience's polls. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { mayDeleteData } from '../../../room/membership/invites/roomLink.ts';
  import EmptyState from '../../base/design/EmptyState.svelte';
  import ErrorText from '../../base/design/ErrorText.svelte';
  import type { DemoLoader } from './demoLoader.svelte.ts';

  interface Props {
    demo: DemoLoader;
    isServing: boolean;
    /** Null if this tab's link does not allow polls. */
    polls: Snippet | null;
    showsPolls: boolean;
    isRoomServerAway?: boolean;
    oninvite: () => void;
    onpath: (path: string) => void;
  }

  let {
    demo,
    isServing,
    polls,
    showsPolls = $bindable(),
    isRoomServerAway = false,
    oninvite,
    onpath,
  }: Props = $props();

  const mayStart = $derived(mayDeleteData(demo.room.server.right));
  const ondismiss = (): void => demo.dismissError();
</script>

{#snippet footer(more?: Snippet)}
  <div class="row padded footer">
    {#if !showsPolls}
      <button class="small" onclick={oninvite} data-testid="invite-phones">
        {isRoomServerAway ? 'Audience page…' : 'Invite phones'}
      </button>
    {/if}
    {#if polls !== null}
      <button class="small" onclick={() => (showsPolls = !showsPolls)}>
        {showsPolls ? 'Back to the demo' : 'Ask a question'}
      </button>
    {/if}
    {@render more?.()}
  </div>
{/snippet}

{#if showsPolls && polls !== null}
  {@render polls()}
  {@render footer()}
{:else if demo.views !== null && demo.state?.snapshot}
  <demo.views.DemoPanel demo={demo.state} snapshot={demo.state.snapshot} {onpath} {footer} />
{:else if demo.isExpected}
  <div class="scroll padded" data-testid="demo-waiting">
    <EmptyState title={isServing ? 'Loading the demo…' : 'The demo is waiting for a quorum'}>
      The job count and the workers’ queue are on the servers’ disks, so the work continues where it
      stopped.
    </EmptyState>
    {#if demo.error !== null}
      <ErrorText {ondismiss}>The demo did not load: {demo.error}</ErrorText>
    {/if}
  </div>
  {@render footer()}
{:else}
  <div class="scroll padded">
    <EmptyState title="What is ZooKeeper for?">
      It lets programs agree on who does a job, who is online and what the settings are, even when
      machines fail. The demo starts a worker beside each server, and suggests what to break.
      {#snippet actions()}
        {#if !mayStart}
          <p class="muted">The room’s host can start it.</p>
        {:else}
          <button
            class="primary"
            disabled={!isServing}
            onclick={() => demo.start()}
            data-testid="start-demo"
          >
            Start the demo
          </button>
          {#if !isServing}<p class="muted">It needs a leader that serves this tab.</p>{/if}
        {/if}
      {/snippet}
    </EmptyState>
    {#if demo.error !== null}
      <ErrorText {ondismiss}>The demo did not start: {demo.error}</ErrorText>
    {/if}
  </div>
  {@render footer()}
{/if}

<style>
  .footer {
    flex: none;
    padding-block: var(--space-2);
    border-top: 1px solid var(--border);
  }

  /* Keeps the buttons on one line on a phone or a small projector. */
  @container (width < 26rem) {
    .footer {
      gap: var(--space-1);
      padding: var(--space-1) var(--space-2);
    }

    .footer :global(button) {
      padding-inline: var(--space-1);
      font-size: var(--text-xs);
    }
  }
</style>
