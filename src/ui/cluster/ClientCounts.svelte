<!-- How many members without a seat are clients of each server, on the rim of its disc. -->
<script lang="ts">
  import type { Member } from '../../room/membership/admin.ts';
  import type { Point } from './ringLayout.ts';

  interface Props {
    members: readonly Member[];
    places: readonly (Point & { readonly sid: number })[];
    radius: number;
  }

  const { members, places, radius }: Props = $props();

  /** Half the height of a label, which must not leave the picture at its top. */
  const HALF_LABEL_PX = 13;

  const countOf = (sid: number): number =>
    members.find((member) => Number(member.sid) === sid)?.clientCount ?? 0;
</script>

{#each places as { sid, x, y } (sid)}
  {@const count = countOf(sid)}
  {#if count > 0}
    <p
      style:left="{x}px"
      style:top="{Math.max(y - radius, HALF_LABEL_PX)}px"
      title="Phones, pages and programs without a seat that read from server {sid}"
      data-testid="client-count"
      data-sid={sid}
    >
      <span class="visually-hidden">Server {sid}:</span>
      {count}
      {count === 1 ? 'client' : 'clients'}
    </p>
  {/if}
{/each}

<style>
  p {
    position: absolute;
    z-index: 1;
    margin: 0;
    padding: 0 var(--space-2);
    border: 1px solid var(--accent);
    border-radius: 1rem;
    background: var(--surface);
    font-size: var(--text-sm);
    white-space: nowrap;
    translate: -50% -50%;
  }
</style>
