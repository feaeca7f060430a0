<!--
  One thing that happened in a room. The row expands to the group's events, and to the evidence for
  the deciding event.
-->
<script lang="ts">
  import type { ComponentProps } from 'svelte';
  import type {
    EventGroup,
    EventLine,
    MessageScope,
    ReplaySubject,
  } from '../../../events/narration/index.ts';
  import EventRow from './EventRow.svelte';

  interface Props extends Omit<ComponentProps<typeof EventRow>, 'reason'> {
    group: EventGroup;
    onreplay: (subject: ReplaySubject) => void;
    onmessages: (scope: MessageScope, label: string) => void;
  }

  const { group, onreplay, onmessages, ...row }: Props = $props();

  /**
   * A frozen copy of the group's lines, shown while the row has the pointer or the focus. Under
   * load the lines keep changing, and their links would move away.
   */
  let heldLines: readonly EventLine[] | null = $state.raw(null);
  const hold = (): void => void (heldLines ??= group.lines);
  const release = (): void => void (heldLines = null);
</script>

{#snippet links({ text, replay, messages }: EventLine)}
  {#if replay}
    <button class="link" tabindex={row.tabindex} onclick={() => onreplay(replay)}>Replay</button>
  {/if}
  {#if messages}
    <button class="link" tabindex={row.tabindex} onclick={() => onmessages(messages, text)}>
      Messages
    </button>
  {/if}
{/snippet}

<EventRow {...row} reason={group.deciding}>
  {#snippet heading()}
    <span class={['heading', group.kind]}>
      <!--
        Reserves space for the buttons, which are drawn over it because a `summary` must not contain
        buttons.
      -->
      <i class={{ replay: group.replay, messages: group.messages }}></i>
      <b translate={group.kind === 'write' ? 'no' : undefined}>{group.text}</b>
      <span class="detail muted">{group.detail}</span>
    </span>
  {/snippet}
  {#snippet actions()}<div class="actions">{@render links(group)}</div>{/snippet}
  {#if group.lines.length > 0}
    <div
      class="lines"
      role="group"
      onpointerenter={hold}
      onfocusin={hold}
      onpointerleave={({ currentTarget }) => currentTarget.matches(':focus-within') || release()}
      onfocusout={release}
    >
      {#each
        heldLines ?? group.lines as line, index (line.replay?.kind === 'write'
          ? line.replay.zxid
          : index)
      }
        <p>
          <span class="grow" translate={line.messages ? 'no' : undefined}>{line.text}</span>
          {@render links(line)}
        </p>
      {/each}
    </div>
  {/if}
</EventRow>

<style>
  .heading {
    position: relative;
    padding-left: 0.9375rem;
  }

  .heading::before {
    content: '';
    position: absolute;
    top: calc(0.5lh - 0.25rem);
    left: 0;
    width: 0.5rem;
    height: 0.5rem;
    border-radius: 50%;
    background: var(--dot, var(--wire));
  }

  .election {
    --dot: var(--looking);
  }

  .recovery {
    --dot: var(--follower);
  }

  .fault {
    --dot: var(--danger);
  }

  .write {
    --dot: var(--commit);
  }

  .guests {
    color: var(--text-muted);
  }

  b {
    font-weight: 600;
  }

  .detail {
    display: block;
    font-size: var(--text-xs);
  }

  i {
    float: right;
    height: 1em;
  }

  .replay {
    padding-left: 3rem;
  }

  .messages {
    padding-right: 4.125rem;
  }

  .actions {
    position: absolute;
    top: 0.1875rem;
    right: 1.875rem;
    display: flex;
    gap: var(--space-2);
  }

  button.link {
    flex: none;
    min-height: 1.5rem;
    font-size: var(--text-xs);
  }

  .lines {
    display: grid;
    gap: 0.125rem;
    padding-left: var(--space-3);
    border-left: 2px solid var(--border);
    font-size: var(--text-xs);
    overflow-wrap: anywhere;
  }

  p {
    display: flex;
    gap: var(--space-2);
    align-items: baseline;
  }
</style>
