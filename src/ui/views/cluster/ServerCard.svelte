<!--
  One server in the diagram. It has four forms, from largest to smallest: a card, a tile, a chip and
  a dot (see `Shape` in layout.ts). A click anywhere on it opens its details.
-->
<script lang="ts">
  import Snowflake from '@lucide/svelte/icons/snowflake';
  import type { Snippet } from 'svelte';
  import type { ServerView, Timeout } from '../../../events/model/index.ts';
  import RoleBadge from '../../base/design/RoleBadge.svelte';
  import { findRole } from '../../base/design/roles.ts';
  import TimeoutRing from '../../base/design/TimeoutRing.svelte';
  import Zxid from '../../base/design/Zxid.svelte';
  import BallotBox from './BallotBox.svelte';
  import { boxStyle } from './geometry.ts';
  import { isCardShaped, isSlim, type ServerBox } from './layout.ts';
  import SeatButton from './SeatButton.svelte';
  import type { CardText } from '../../../events/narration/index.ts';
  import type { SeatAction } from './types.ts';

  interface Props {
    server: ServerView;
    status: CardText;
    box: ServerBox;
    /** The page's own state lines, which replace the default one. */
    lines: readonly string[];
    /** The voters to show in the card's ballot box. Null if there is no room for a ballot box. */
    ballotVoters: readonly number[] | null;
    action: SeatAction | null;
    /** Says where the server runs, if not in this tab. */
    tag: string | null;
    /**
     * Set while the server waits for a silent leader, or waits for its followers as a new leader.
     */
    timeout: Timeout | undefined;
    now: () => number;
    isHighlighted: boolean;
    /** Among many voters, a chip need not show its epoch. */
    isAmongMany: boolean;
    onselect: () => void;
    menu: Snippet;
    /** Drawn along the bottom edge. */
    children: Snippet;
  }

  const {
    server,
    status,
    box,
    lines,
    ballotVoters,
    action,
    tag,
    timeout,
    now,
    isHighlighted,
    isAmongMany,
    onselect,
    menu,
    children,
  }: Props = $props();

  /** Longer labels leave no room for a badge beside the button. */
  const MAX_SHORT_LABEL_LENGTH = 7;
  /** A longer tag, such as Chromebook, fills a chip's line. */
  const MAX_SHORT_TAG_LENGTH = 8;

  const isCard = $derived(isCardShaped(box));
  const hasIcon = $derived(!isCard && !isSlim(box));
  const role = $derived(status.role === null ? null : findRole(status.role, status.isJoining));
  const label = $derived(role?.label ?? status.label);
  const isActionWide = $derived(
    action !== null && (action.label.length > MAX_SHORT_LABEL_LENGTH || label.length > 9),
  );
  /** If a card has no room for the button beside its badge, the button moves to the line below. */
  const isActionBelow = $derived(
    action?.keepsBadge === true && (box.shape === 'tile' || label.length > 8),
  );
  const shownTag = $derived(server.isSelf ? 'this tab' : tag);
  const epochText = $derived(
    status.role === null || server.epoch === null ? '' : `epoch ${server.epoch}`,
  );
  const shownLines = $derived(lines.length > 0 || status.fault !== null ? lines : [status.line]);
  const needsEpoch = $derived(
    epochText !== '' && !shownLines.some((line) => line.includes(epochText)),
  );
  const isTagLong = $derived((shownTag?.length ?? 0) > MAX_SHORT_TAG_LENGTH);
  /**
   * On a slim chip, or if the tag is long, the tag is shown only while the state line has nothing
   * unusual to report.
   */
  const hasChipTag = $derived(
    box.place !== undefined &&
      shownTag !== null &&
      status.isRunning &&
      status.fault === null &&
      timeout === undefined &&
      ((!isSlim(box) && !isTagLong) ||
        (status.role === 'OBSERVING' && status.chipLine === undefined)),
  );
  const chipLine = $derived.by(() => {
    if (!status.isRunning) return label;
    if (hasChipTag || isSlim(box)) return status.chipLine ?? label;
    return (
      lines[0] ??
      status.chipLine ??
      (epochText === '' || timeout !== undefined ? label : `${label} · ${epochText}`)
    );
  });
  /**
   * If the chip's state line shows something else, such as a fault, the epoch moves to the title
   * and replaces the word "Server".
   */
  const hasEpochInTitle = $derived(
    box.shape === 'chip' &&
      box.isOnPolygon &&
      !isAmongMany &&
      epochText !== '' &&
      (status.fault !== null || !chipLine.includes(epochText)),
  );
  const ringCaption = $derived(status.role === 'LEADING' ? 'steps down in' : 'drops leader in');
  const description = $derived(
    [label, status.fault, ...(lines.length > 0 ? lines : [status.line])].filter(Boolean).join(', '),
  );
</script>

{#snippet owner()}
  <span
    class={['tag', server.isSelf ? 'accent' : 'truncate', { long: isTagLong }]}
    data-testid="server-tag"
  >
    {shownTag}
  </span>
{/snippet}

{#snippet ring()}
  {#if timeout !== undefined}
    <TimeoutRing
      {...timeout}
      {now}
      label={status.role === 'LEADING' ? 'Waiting for followers' : 'Waiting for the leader'}
      caption={isCard ? ringCaption : 'timeout'}
    />
  {/if}
{/snippet}

<li
  class={[
    `as-${box.shape}`,
    { observer: box.place !== undefined, slim: isSlim(box) },
    { leader: status.role === 'LEADING', self: server.isSelf, absent: !status.isRunning },
    { highlight: isHighlighted, faulty: status.fault !== null, frozen: status.isFrozen },
  ]}
  style={boxStyle(box)}
  style:--role={role === null ? null : `var(${role.color})`}
  style:--role-soft={role === null ? null : `var(${role.color}-soft)`}
  data-testid="member"
  data-sid={server.sid}
  data-state={server.state ?? 'ABSENT'}
  data-presence={server.presence}
>
  <div class="title">
    <button
      class="name"
      title={isCard ? null : `Server ${server.sid}: ${description}`}
      aria-haspopup="dialog"
      onclick={onselect}
      data-testid="explain-server"
    >
      {#if role !== null && hasIcon}<role.icon />{/if}
      {#if status.isFrozen && hasIcon}<Snowflake />{/if}
      <span>
        <span class={{ 'visually-hidden': box.shape === 'dot' || hasEpochInTitle }}>Server</span>
        {server.sid}
      </span>
    </button>
    {#if hasEpochInTitle}<span class="epoch">{epochText}</span>{/if}
    {#if isCard && shownTag !== null}
      {@render owner()}
    {/if}
    {#if box.shape !== 'dot'}<span class="menu">{@render menu()}</span>{/if}
  </div>
  {#if isCard}
    {#if timeout !== undefined}<span class="ring">{@render ring()}</span>{/if}
    <div class="body">
      {#if action !== null && isActionWide && action.keepsBadge !== true}
        <SeatButton sid={server.sid} {action} class="wide" />
      {:else}
        <div class="badges">
          <RoleBadge
            state={status.role}
            isJoining={status.isJoining}
            fallback={status.label}
            isFrozen={status.isFrozen === true}
          />
          {#if action !== null && !isActionBelow}
            <SeatButton sid={server.sid} {action} class="small" />
          {:else if needsEpoch}
            <span class="epoch">{epochText}</span>
          {/if}
        </div>
        {#if status.fault !== null}<p class="error" data-testid="disk">{status.fault}</p>{/if}
        {#each lines as line, index (index)}
          <p class="truncate">{line}</p>
        {:else}
          {#if action !== null && isActionBelow && status.fault === null}
            <p class="action">
              <span class="visually-hidden">{status.line}</span>
              <SeatButton sid={server.sid} {action} class="link" />
            </p>
          {:else if status.fault === null}
            <p class={['truncate', { vote: status.ballot !== undefined }]}>
              {box.shape === 'tile' ? (status.tileLine ?? status.line) : status.line}
              {#if status.zxid !== undefined}<Zxid value={status.zxid} />{/if}
            </p>
          {/if}
        {/each}
        {#if status.ballot !== undefined && ballotVoters !== null}
          {const { ballots, votes } = $derived(status.ballot)}
          <div class="ballots">
            <BallotBox voters={ballotVoters} {ballots} choice={votes.at(-1)} isCompact />
          </div>
        {/if}
      {/if}
    </div>
  {:else if box.shape === 'chip'}
    <p class="caption">
      {#if status.fault !== null}
        <span class="error" data-testid="disk">{status.fault}</span>
      {:else if hasChipTag && (isTagLong || isSlim(box))}
        {#if role !== null && !isTagLong}<role.icon />{/if}
      {:else if !isActionWide && (action === null ? timeout === undefined : !isSlim(box))}
        <span class="truncate">{chipLine}</span>
      {/if}
      {#if action !== null}
        <SeatButton sid={server.sid} {action} class="link" />
      {:else if hasChipTag}
        {@render owner()}
      {:else}
        {@render ring()}
      {/if}
    </p>
    {#if status.isRunning}<span class="visually-hidden">{description}</span>{/if}
  {:else}
    <span class="visually-hidden">{[shownTag, description].filter(Boolean).join(', ')}</span>
  {/if}
  {@render children()}
</li>

<style>
  li {
    position: absolute;
    display: flex;
    flex-direction: column;
    border: 1px solid var(--border);
    border-radius: 0.6875rem;
    background: var(--surface);
    box-shadow: var(--shadow);
    white-space: nowrap;
    transition: border-color 0.25s;
  }

  li:has(.name:hover) {
    border-color: var(--accent);
  }

  .leader {
    border-color: var(--leader);
  }

  .self {
    box-shadow: 0 0 0 0.1875rem color-mix(in srgb, var(--accent) 22%, transparent);
  }

  .absent {
    border: 1px dashed var(--wire);
    box-shadow: none;
    color: var(--text-muted);
  }

  .frozen {
    --role: var(--danger);

    border: 1px solid var(--danger);
    background: var(--danger-soft);
  }

  .frozen .badges > :global(.badge) {
    padding-inline: 0;
  }

  .title {
    display: flex;
    flex: none;
    gap: 0.375rem;
    align-items: center;
    height: 1.875rem;
    padding: 0 0.125rem 0 0.6875rem;
    border-radius: 0.625rem 0.625rem 0 0;
  }

  :is(.as-card, .as-tile):not(.absent) .title {
    background: var(--surface-muted);
  }

  .tag {
    padding: 0 0.3125rem;
    font-size: 0.6875rem;
  }

  .tag:not(.accent) {
    padding: 0;
    background: none;
  }

  .name {
    gap: 0.25rem;
    min-height: 0;
    padding: 0;
    border: 0;
    outline: none;
    background: none;
    box-shadow: none;
    color: inherit;
    font-weight: 650;
  }

  /* Makes the whole server the button's target. */
  .name::after {
    content: '';
    position: absolute;
    inset: -1px;
    border-radius: 0.6875rem;
  }

  .name:focus-visible::after {
    outline: 2px solid var(--accent);
    outline-offset: 1px;
  }

  .name :global(svg) {
    color: var(--role);
  }

  .menu {
    position: relative;
    display: flex;
    margin-left: auto;
  }

  .body {
    display: flex;
    flex: 1;
    flex-direction: column;
    justify-content: center;
    padding: 0 0.6875rem 0.125rem;
  }

  .badges {
    display: flex;
    align-items: center;
    justify-content: space-between;
    height: 1.625rem;
    margin-bottom: 0.25rem;
  }

  p {
    min-height: 1.125rem;
    margin: 0;
    font-size: 0.78rem;
    line-height: 1.125rem;
  }

  p:not(.error) {
    color: var(--text-muted);
  }

  .action {
    display: flex;
  }

  /* The padding makes a target for a finger, without making the line higher. */
  .action > :global(.seat) {
    min-height: 0;
    margin: -0.3125rem;
    padding: 0.3125rem;
    line-height: inherit;
  }

  p.vote {
    color: var(--text);
    font-weight: 550;
  }

  /*
   * The timeout sits on the card's top edge, because no line inside the card has space for its
   * caption.
   */
  .ring {
    position: absolute;
    z-index: 1;
    bottom: calc(100% - 0.3125rem);
    left: 50%;
    display: flex;
    padding: 0 0.375rem 0 0.1875rem;
    border: 1px solid var(--border);
    border-radius: 1rem;
    background: var(--surface);
    font-size: var(--text-xs);
    line-height: 1.125rem;
    translate: -50%;
  }

  .ballots {
    padding-block: 0.125rem;
  }

  .epoch {
    color: var(--text-muted);
    font-size: var(--text-xs);
  }

  .as-tile .title {
    gap: 0.25rem;
    height: 1.5rem;
    padding: 0 0 0 0.5rem;
    font-size: var(--text-sm);
  }

  /*
   * A long label may overlap the empty edge of the menu's button, since text is a little wider on
   * some systems.
   */
  .as-tile .long {
    margin-right: -0.4375rem;
    font-size: 0.625rem;
    letter-spacing: -0.03em;
  }

  .as-tile .body {
    --text-sm: var(--text-xs);

    padding: 0.125rem 0.4375rem;
    font-size: var(--text-xs);
  }

  .as-tile .badges {
    height: 1.375rem;
    margin: 0;
  }

  .as-tile .badges > :global(.seat) {
    min-height: 1.375rem;
  }

  .as-tile p {
    min-height: 1rem;
    font-size: var(--text-xs);
    line-height: 1rem;
  }

  .as-chip .title {
    height: 1.625rem;
    padding-left: 0.5625rem;
    font-size: var(--text-sm);
  }

  .as-chip.leader,
  .as-dot:not(.absent) {
    background: var(--role-soft, var(--surface));
  }

  .as-chip.observer:not(.absent, .frozen) {
    background: color-mix(in srgb, var(--role-soft, var(--surface)) 45%, var(--surface));
  }

  .as-chip.slim .title {
    gap: 0;
    height: 1.5rem;
    padding-right: 0;
  }

  .caption .tag {
    height: 1rem;
    line-height: 1rem;
  }

  .caption > :global(svg) {
    color: var(--role);
  }

  .caption {
    align-items: center;
    display: flex;
    gap: 0.25rem;
    justify-content: space-between;
    margin-top: -0.1875rem;
    padding: 0 0.5625rem;
    font-size: var(--text-xs);
  }

  .as-dot:not(.absent) {
    color: var(--role);
  }

  .as-dot.faulty {
    border-color: var(--danger);
  }

  .as-dot .title {
    justify-content: center;
    height: 100%;
    padding: 0;
    font-size: var(--text-xs);
  }

  .as-dot .name {
    gap: 0.125rem;
  }
</style>
