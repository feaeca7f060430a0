<!-- A server on the ring: a disc with its role and sid, its text, and the wait before its election ends. -->
<script lang="ts">
  import { formatPaddedZxid } from '../../events/zxidText.ts';
  import { ROLES } from '../util/memberText.ts';
  import { arc, type Point } from './ringLayout.ts';
  import type { RingServer } from './ringServers.ts';

  interface Props {
    server: RingServer;
    /** The state of this page's link to it, in a word; null without a link. */
    link: string | null;
    radius: number;
    /** The number of visible lines of text. Screen readers get all of them. */
    lineCount: number;
    /** The middle of the ring, where the whole text appears when the user points at the server. */
    middle: Point;
    /** The remaining part of the finalize wait, from 1 to 0. */
    left: number;
    isNarrow: boolean;
    isSmall: boolean;
    /** The link that opens a tab for this free seat; null for other servers. */
    url: string | null;
    onwhy: ((sid: number) => void) | null;
    askText: string;
  }

  const {
    server,
    link,
    radius,
    lineCount,
    middle,
    left,
    isNarrow,
    isSmall,
    url,
    onwhy,
    askText,
  }: Props = $props();

  const digits = $derived(
    server.saved === null ? undefined : `zxid ${formatPaddedZxid(server.saved)}: epoch and count`,
  );
</script>

<li
  class={server.state?.toLowerCase() ?? 'gone'}
  class:self={server.isSelf}
  class:narrow={isNarrow}
  class:small={isSmall}
  style:left="{server.x - radius}px"
  style:top="{server.y - radius}px"
  data-testid="member"
  data-sid={server.sid}
  data-state={server.state ?? 'ABSENT'}
  data-presence={server.presence}
>
  {#if url !== null}
    <a
      class="disc"
      href={url}
      target="_blank"
      rel="noopener"
      title="Open a tab as server {server.sid}"
    >
      <span class="visually-hidden">Open a tab as server&nbsp;</span><span class="sid">
        {server.sid}
      </span>
    </a>
  {:else}
    <button
      class="disc"
      title={askText}
      disabled={onwhy === null}
      onclick={() => onwhy?.(server.sid)}
    >
      {#if server.state !== null}<span aria-hidden="true">{ROLES[server.state].shape}</span>{/if}
      <span class="visually-hidden">Server&nbsp;</span><span class="sid">{server.sid}</span>
      {#if server.isSelf}<span class="tab">this tab</span>{/if}
    </button>
  {/if}
  <span
    class="words {server.side}"
    style:left="{server.words.x - server.x + radius}px"
    style:top="{server.words.y - server.y + radius}px"
    title={digits}
  >
    {#if url !== null && lineCount > 1}
      <a href={url} target="_blank" rel="noopener" tabindex="-1" aria-hidden="true">
        Free: open a tab here
      </a>
    {/if}
    {#each server.lines as text, index (index)}
      <span class:visually-hidden={index >= lineCount || (url !== null && lineCount > 1)}>
        {text}<span class="visually-hidden">,&nbsp;</span>
      </span>
    {/each}
    {#if link !== null}<span class="visually-hidden">link from here: {link}</span>{/if}
  </span>
  {#if lineCount < server.lines.length}
    <span
      class="whole"
      style:left="{middle.x - server.x + radius}px"
      style:top="{middle.y - server.y + radius}px"
      aria-hidden="true"
    >
      <strong>Server {server.sid}</strong>
      {#each server.lines as text, index (index)}<span>{text}</span>{/each}
      {#if link !== null}<span>link from here: {link}</span>{/if}
    </span>
  {/if}
  {#if left > 0}
    <svg class="wait" viewBox="-50 -50 100 100" aria-hidden="true">
      <path d={arc({ x: 0, y: 0 }, 46, left)} data-testid="finalize-wait" />
    </svg>
  {/if}
</li>

<style>
  li {
    position: absolute;
    width: calc(2 * var(--radius));
    height: calc(2 * var(--radius));
    color: var(--text-muted);
  }

  .leading {
    --ground-of: var(--leader-soft);
    color: var(--leader);
  }

  .following {
    --ground-of: var(--follower-soft);
    color: var(--follower);
  }

  .observing {
    --ground-of: var(--observer-soft);
    color: var(--observer);
  }

  .looking {
    --ground-of: var(--looking-soft);
    color: var(--looking);
  }

  .disc {
    display: flex;
    gap: 0.15em;
    align-items: center;
    justify-content: center;
    width: 100%;
    height: 100%;
    padding: 0;
    border: 2px solid;
    border-radius: 50%;
    background: var(--ground-of, var(--surface));
    font-size: max(0.7rem, calc(0.6 * var(--radius)));
    font-weight: 750;
    line-height: 1;
    color: inherit;
    text-decoration: none;
  }

  .disc:disabled {
    cursor: default;
    opacity: 1;
  }

  .self .disc {
    border-width: 5px;
  }

  .small .sid {
    letter-spacing: -0.05em;
  }

  /* A small disc has space for the sid only. */
  .small.self .disc {
    border-width: 3px;
  }

  .tab {
    position: absolute;
    bottom: 14%;
    font-size: max(0.7rem, calc(0.24 * var(--radius)));
    font-weight: 600;
  }

  .small .tab {
    opacity: 0;
  }

  .gone .disc {
    border-style: dashed;
  }

  .words {
    position: absolute;
    display: flex;
    flex-direction: column;
    justify-content: center;
    width: var(--words-width);
    height: var(--words-height);
    font-size: var(--text-sm);
    line-height: 1.3;
    color: var(--text);
  }

  .words > :first-child {
    font-size: var(--text-md);
    font-weight: 650;
    color: var(--role, inherit);
  }

  .narrow .words,
  .narrow .words > :first-child {
    font-size: 0.75rem;
  }
  .left {
    text-align: end;
  }

  .above,
  .below {
    text-align: center;
  }

  .above {
    justify-content: end;
  }

  .below {
    justify-content: start;
  }

  .whole {
    position: absolute;
    z-index: 1;
    display: none;
    padding: var(--space-2) var(--space-3);
    border: 2px solid;
    border-radius: var(--space-2);
    background: var(--surface);
    font-size: var(--text-sm);
    text-align: center;
    white-space: nowrap;
    translate: -50% -50%;
    pointer-events: none;
  }

  li:hover .whole {
    display: grid;
  }

  .whole span {
    color: var(--text);
  }

  /* Drawn on the disc's rim, since text may be close to the disc. */
  .wait {
    position: absolute;
    inset: 0;
  }

  .wait path {
    fill: none;
    stroke: var(--accent);
    stroke-width: 8;
  }
</style>
