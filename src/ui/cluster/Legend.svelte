<!-- Explains the marks of all kinds of messages and all states of a link. -->
<script lang="ts">
  import { MESSAGE_KINDS } from '../../events/messages.ts';
  import KindMark from '../state/KindMark.svelte';
  import { MARKS } from '../state/marks.ts';

  const LINKS = [
    { name: 'webrtc', says: 'direct, from tab to tab (WebRTC)' },
    { name: 'broadcast', says: 'within this browser (BroadcastChannel)' },
    { name: 'relay', says: 'sealed, through the room server' },
    { name: 'connecting', says: 'connecting' },
    { name: 'silent', says: 'silent: nothing has come over it for a while' },
    { name: 'cut', says: 'cut' },
  ] as const;
</script>

<details data-testid="legend">
  <summary>
    <span class="ask">What do the marks mean?</span>
    {#each MESSAGE_KINDS as kind (kind)}
      <span class="kind"><KindMark {kind} /> {MARKS[kind].word}</span>
    {/each}
  </summary>
  <dl>
    {#each MESSAGE_KINDS as kind (kind)}
      <dt><KindMark {kind} /> {MARKS[kind].word}</dt>
      <dd>{MARKS[kind].meaning}</dd>
    {/each}
    {#each LINKS as { name, says } (name)}
      <dt class="link {name}">
        <svg viewBox="0 0 40 12" aria-hidden="true">
          {#if name === 'broadcast'}
            <path d="M0 4h40M0 8h40" />
          {:else}
            <path d="M0 6h40" />
          {/if}
          {#if name === 'relay'}<text x="20" y="10">relay</text>{/if}
          {#if name === 'cut'}<path class="cross" d="M15 1l10 10m0-10l-10 10" />{/if}
        </svg>
        link
      </dt>
      <dd>{says}</dd>
    {/each}
  </dl>
</details>

<style>
  details {
    font-size: var(--text-sm);
  }

  summary {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-1) var(--space-2);
    align-items: center;
    min-height: 2rem;
    cursor: pointer;
  }

  .ask {
    color: var(--accent);
    text-decoration: underline;
  }

  .kind,
  dt {
    display: inline-flex;
    gap: var(--space-1);
    align-items: center;
  }

  dl {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--space-1) var(--space-4);
    margin: var(--space-2) 0 0;
  }

  /* There the picture has only the height of the screen, so the list lies over it. */
  @media (min-width: 70rem) {
    details {
      position: relative;
    }

    dl {
      position: absolute;
      z-index: 3;
      width: max-content;
      padding: var(--space-3) var(--space-4);
      border: 1px solid var(--border);
      border-radius: var(--radius);
      background: var(--surface);
      bottom: 100%;
    }
  }

  dt {
    font-weight: 600;
  }

  dd {
    margin: 0;
  }

  .link svg {
    width: 2.5em;
    height: 0.75em;
  }

  .link path {
    fill: none;
    stroke: var(--text-muted);
    stroke-width: 2;
  }

  .link text {
    fill: var(--text-muted);
    stroke: var(--surface);
    stroke-width: 4;
    paint-order: stroke;
    font-size: 11px;
    text-anchor: middle;
  }

  .connecting path {
    stroke-dasharray: 2 6;
  }

  .silent path {
    stroke: var(--danger);
    stroke-dasharray: 10 7;
  }

  .cut path {
    stroke: var(--border);
    stroke-dasharray: 3 9;
  }

  .link .cross {
    stroke: var(--danger);
    stroke-dasharray: none;
  }
</style>
