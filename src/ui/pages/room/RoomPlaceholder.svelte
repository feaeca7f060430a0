<!--
  A lightweight copy of the room's layout. It is shown while the tab joins and the live views load,
  and stays if they fail to load.
-->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Member } from '../../../room/membership/admin.ts';
  import RoleBadge from '../../base/design/RoleBadge.svelte';
  import type { RoomHealth } from '../../snapshot/roomHealth.ts';
  import type { HeadlineMessage } from '../../../events/narration/index.ts';
  import { pageSize } from '../../base/util/pageSize.svelte.ts';

  interface Props {
    message: HeadlineMessage;
    voterCount: number;
    /**
     * What the servers report. Set only if the views have failed to load, since the views would
     * draw the members differently.
     */
    members?: readonly Member[] | undefined;
    /** Set with `members`. */
    standing?: RoomHealth['kind'] | undefined;
    /** Notices below the headline. */
    children: Snippet;
  }

  const { message, voterCount, members, standing, children }: Props = $props();

  const TAB_LABELS = ['Data', 'Messages', 'Events', 'Console', 'Storage'];

  /** Clockwise from the top, each coordinate between 0 and 1. */
  const seats = $derived(
    Array.from({ length: voterCount }, (_, index) => {
      if (voterCount === 1) return { x: 0.5, y: 0.5 };
      const step = (2 * Math.PI) / voterCount;
      const width = 2 * Math.sin(Math.round(voterCount / 4) * step);
      const height = 1 + Math.cos(step / 2);
      return { x: 0.5 + Math.sin(index * step) / width, y: (1 - Math.cos(index * step)) / height };
    }),
  );
</script>

<div class={['layout', { narrow: pageSize.isNarrow, failed: members !== undefined }]}>
  <section class="panel cluster" aria-label="Cluster">
    <div data-testid={members && 'standing'} data-standing={standing}>
      <p class="headline" role="status"><strong>{message.title}</strong> {message.detail}</p>
      {@render children()}
    </div>
    <ul class={{ many: voterCount > 3 }} data-testid={members && 'members'}>
      {#each seats as { x, y }, index (index)}
        {const member = $derived(members?.[index])}
        {const state = $derived(member?.presence === 'here' ? member.state : null)}
        <li
          style:--x={x}
          style:--y={y}
          data-testid={member === undefined ? 'empty-seat' : 'member'}
          data-sid={index + 1}
          data-state={member && (state ?? 'ABSENT')}
          data-presence={member?.presence}
        >
          <strong>Server {index + 1}</strong>
          {#if state !== null}<RoleBadge {state} isJoining={member?.serving === false} />{/if}
        </li>
      {/each}
    </ul>
  </section>
  <div class="panel side" aria-hidden="true">
    <div class="labels muted">
      {#each TAB_LABELS as label (label)}<span>{label}</span>{/each}
    </div>
  </div>
</div>
<div class="timeline"></div>

<style>
  .layout {
    display: grid;
    flex: 1;
    grid-template: minmax(0, 1fr) / minmax(0, 65fr) minmax(0, 35fr);
    gap: var(--space-3);
    min-height: 0;
    padding: var(--space-3);
  }

  .headline {
    min-height: 4.25rem;
    padding: 0.875rem 1.125rem 0;
    font-size: var(--text-lg);
    line-height: 1.35;
  }

  ul {
    position: relative;
    flex: 1;
    align-self: center;
    width: calc(100% - var(--space-6));
    max-height: 22rem;
    margin: auto 0;
    padding: 0;
    list-style: none;
  }

  li {
    position: absolute;
    top: calc(var(--y) * 100%);
    left: calc(var(--x) * 100%);
    display: grid;
    gap: var(--space-3);
    place-content: start;
    width: min(11.5rem, 47%);
    height: 6rem;
    padding: 0.375rem var(--space-3);
    border: 1px dashed var(--wire);
    border-radius: var(--radius-lg);
    color: var(--text-muted);
    translate: calc(var(--x) * -100%) calc(var(--y) * -100%);
  }

  .many li {
    gap: 0;
    width: min(8rem, 30%);
    height: 3.5rem;
    padding-inline: var(--space-2);
  }

  .labels {
    display: flex;
    gap: 1.125rem;
    align-items: center;
    height: 2.75rem;
    padding: 0 1.0625rem;
    border-bottom: 1px solid var(--border);
    font-weight: 550;
  }

  .timeline {
    flex: none;
    height: 3.375rem;
    border-top: 1px solid var(--border);
    background: var(--surface);
  }

  .narrow {
    grid-template: minmax(0, 52fr) minmax(0, 48fr) / minmax(0, 1fr);
    padding: 0;
  }

  /* The error takes its space from the empty side panel, so that the seats do not overlap. */
  .narrow.failed {
    grid-template-rows: minmax(0, 1fr) auto;
  }

  .narrow .cluster {
    border: 0;
    background: none;
  }

  .narrow .headline {
    font-size: 1rem;
  }

  .narrow .side {
    border-width: 1px 0 0;
    border-radius: 1rem 1rem 0 0;
  }
</style>
