<!-- One sentence about the present or the shown moment, with its reasons, and a button back to live. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { HeadlineMessage } from './headlineMessage.ts';
  import { isHeadlineStale } from '../../events/headline.ts';
  import type { Explanation } from '../../events/reasons.ts';
  import { lowercaseFirstLetter } from '../../events/sentence.ts';
  import { sid } from '../../core/wire/ids.ts';
  import GlossaryText from '../design/GlossaryText.svelte';
  import { agoText } from '../util/timeText.ts';
  import { nameOf } from '../state/names.ts';
  import Evidence from './Evidence.svelte';
  import type { ClusterState } from '../state/clusterState.svelte.ts';
  import AskSwitch from './AskSwitch.svelte';

  interface Props {
    cluster: ClusterState;
    /** The text before the first event. */
    emptyText?: string;
    /** Replaces the description of the cluster. */
    message?: HeadlineMessage | null | undefined;
    /** The content of "Why?" while `message` is shown. Without it, a message has no "Why?". */
    why?: Snippet | undefined;
    /** Smaller type and less padding. Narrow panels get this without asking. */
    isCompact?: boolean;
  }

  const {
    cluster,
    emptyText = 'Nothing has happened yet.',
    message = null,
    why,
    isCompact = false,
  }: Props = $props();
  const id = $props.id();

  let isOpen = $state(false);

  /** While live, the event that best explains the present state. At a past moment, the last event before it. */
  const shown = $derived.by(() => {
    const { playhead, headline, explanations } = cluster;
    if (playhead.isLive) return headline;
    const last = explanations.findLast(({ weight }) => weight !== 'detail');
    if (last === undefined) return undefined;
    if (cluster.timeline.isLab && !isNow(last) && headline !== undefined) return headline;
    return { sid: last.sid, sentence: last.sentence, reasons: [last] };
  });

  /**
   * Whether the user has paused at this event. While the lab is playing, events pass too fast to read their sentences.
   */
  const isNow = ({ record }: Explanation): boolean =>
    !cluster.playhead.isPlaying && cluster.timeline.around(cluster.playhead.atMs).last === record;
  const name = $derived(
    shown === undefined ? '' : nameOf({ ...shown.reasons.at(-1), sid: shown.sid }),
  );
  /** The present leader, if the events of its election are missing. */
  const newLeader = $derived.by(() => {
    const { headline, missedCount, playhead, servers } = cluster;
    const leader = servers.find(({ state }) => state === 'LEADING');
    if (!playhead.isLive || missedCount === 0) return null;
    if (headline === undefined || leader === undefined) return null;
    return isHeadlineStale(headline, { sid: sid(leader.sid), epoch: leader.epoch }) ? leader : null;
  });
  const ago = $derived(
    cluster.version >= 0 && cluster.playhead.hasPresent && cluster.playhead.momentMs !== null
      ? agoText(cluster.liveMs - cluster.playhead.momentMs)
      : null,
  );
</script>

<div class="sentence" style:padding={isCompact ? 0 : '1rem'}>
  {#if ago !== null}
    <button class="primary" onclick={() => cluster.playhead.live()} data-testid="back-to-live">
      {ago}, <strong>back to live</strong>
    </button>
  {/if}
  <p aria-live="polite" data-testid="why-now">
    <!-- Page translators replace text nodes, so a new sentence needs new nodes. -->
    {#key `${newLeader?.sid} ${newLeader?.epoch} ${name} ${shown?.sentence}`}<span>
        {#if message !== null}<strong>{message.title}</strong>
          {message.detail}{:else if newLeader !== null}
          Server {newLeader.sid} leads epoch {newLeader.epoch}. This tab did not hear how it was
          elected.
        {:else if shown === undefined}
          <span class="muted">{emptyText}</span>
        {:else}
          <strong>{name}</strong>
          <GlossaryText text={lowercaseFirstLetter(shown.sentence)} />
        {/if}
      </span>{/key}
  </p>
  {#if shown !== undefined}
    <button class="why" popovertarget={id} aria-label="Why? {name}">Why?</button>
  {/if}
</div>
<div
  {id}
  popover
  class="card"
  aria-label="Why?"
  data-testid="why-rests"
  ontoggle={({ newState }) => (isOpen = newState === 'open')}
>
  {#if isOpen}
    {@render why?.()}
    {#each shown?.reasons ?? [] as reason (reason.id)}
      <p><strong>{nameOf(reason)}</strong> {lowercaseFirstLetter(reason.sentence)}</p>
      <Evidence {reason} />
    {/each}
    <AskSwitch />
    <button popovertarget={id} popovertargetaction="hide">Close</button>
  {/if}
</div>

<style>
  .sentence {
    display: flex;
    gap: var(--space-3);
    align-items: center;
    /* Reserves two lines on a small screen, which most sentences need, so that the content below does not move. */
    min-height: 2lh;
    font-size: var(--text-lg);
    line-height: 1.25;
  }

  .primary {
    flex: none;
    border-radius: 2rem;
    font-size: var(--text-md);
  }

  .why {
    flex: none;
    padding: var(--space-1) var(--space-2);
    border: 0;
    background: none;
    color: var(--accent);
    font-size: var(--text-md);
    text-decoration: underline;
  }

  [popover] {
    width: min(40rem, 92vw);
    max-height: 80vh;
    margin: auto;
    overflow-y: auto;
  }

  @container (max-width: 40rem) {
    .sentence {
      display: block;
      min-height: 4lh;
      font-size: var(--text-md);
    }

    .primary {
      display: block;
    }

    p {
      display: inline;
    }

    /* Larger than its line, so that a finger finds it. */
    .why {
      margin-block: calc(-1 * var(--space-1));
    }
  }
</style>
