<!-- What is wrong with links and disks, on the ring, and a button on each link that can be disturbed. -->
<script lang="ts">
  import type { EnsemblePicture } from '../../events/ensemblePicture.ts';
  import type { Point } from './ringLayout.ts';
  import type { DiskState } from './deedChoices.ts';

  interface Props {
    places: readonly (Point & { readonly sid: number })[];
    /** The radius of a server's disc. */
    radius: number;
    picture: Pick<EnsemblePicture, 'cable'>;
    disks: ReadonlyMap<number, DiskState>;
    /** Links whose connections have just ended, as `1-2`. */
    broken?: ReadonlySet<string>;
    /** Null: links are only shown. */
    onlink: ((ends: readonly [number, number], handle: Element) => void) | null;
  }

  /** The height of a label, which would be cut off above the picture's edge. */
  const LABEL_PIXELS = 26;

  const { places, radius, picture, disks, broken = new Set(), onlink }: Props = $props();

  const links = $derived(
    places.flatMap((from, index) =>
      places.slice(index + 1).map((to) => ({
        from,
        to,
        ends: [Math.min(from.sid, to.sid), Math.max(from.sid, to.sid)] as const,
        length: Math.max(0, Math.hypot(to.x - from.x, to.y - from.y) - 2 * radius),
        angle: Math.atan2(to.y - from.y, to.x - from.x),
      })),
    ),
  );

  function stateText([one, other]: readonly [number, number]): string {
    const [there, back] = [picture.cable(one, other), picture.cable(other, one)];
    if (there === 'held' && back === 'held') return 'cut';
    if (there === 'held') return `cut ${one} → ${other}`;
    if (back === 'held') return `cut ${other} → ${one}`;
    if (broken.has(`${one}-${other}`)) return 'broken';
    return there === 'slow' || back === 'slow' ? 'slow' : '';
  }
</script>

{#each links as { from, to, ends, length, angle } (ends.join('-'))}
  {@const state = stateText(ends)}
  {#if onlink !== null}<button
      class="link"
      style:left="{(from.x + to.x) / 2 - length / 2}px"
      style:top="{(from.y + to.y) / 2}px"
      style:width="{length}px"
      style:rotate="{angle}rad"
      aria-label="Link between server {ends[0]} and {ends[1]}{state === '' ? '' : `: ${state}`}"
      title="Cut or slow this link"
      onclick={({ currentTarget }) => onlink(ends, currentTarget)}
      data-testid="link-handle"
      data-ends={ends.join('-')}
    ></button>{/if}
  {#if state !== ''}
    <span class="state" style:left="{(from.x + to.x) / 2}px" style:top="{(from.y + to.y) / 2}px">
      {state}
    </span>
  {/if}
{/each}
{#each places as { sid, x, y } (sid)}
  {#if disks.has(sid)}
    <span
      class="state disk"
      style:left="{x}px"
      style:top="{Math.max(y - radius, LABEL_PIXELS / 2)}px"
      data-testid="disk"
    >
      {disks.get(sid)} disk
    </span>
  {/if}
{/each}

<style>
  .link {
    position: absolute;
    height: 1.75rem;
    margin-top: -0.875rem;
    padding: 0;
    border: 0;
    border-radius: 1rem;
    background: none;
    opacity: 0.35;
  }

  .link:hover,
  .link:focus-visible {
    background: var(--accent);
  }

  .state {
    position: absolute;
    z-index: 1;
    padding: 0 0.5em;
    border: 1px solid var(--danger);
    border-radius: 1em;
    background: var(--surface);
    color: var(--danger);
    font-size: var(--text-sm);
    font-weight: 600;
    white-space: nowrap;
    translate: -50% -50%;
    pointer-events: none;
  }
</style>
