<!-- The story as a list of sentences, with causes before their effects. Each can show its evidence and its moment. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { lowercaseFirstLetter } from '../../events/sentence.ts';
  import type { Explanation } from '../../events/reasons.ts';
  import { listKeys } from '../util/listKeys.ts';
  import { preciseTimeOfDay } from '../util/timeText.ts';
  import { nameOf } from '../state/names.ts';
  import Evidence from './Evidence.svelte';
  import type { ClusterState } from '../state/clusterState.svelte.ts';

  interface Props {
    cluster: ClusterState;
    /** False while another tab is in front. */
    isActive?: boolean;
  }

  const { cluster, isActive = true }: Props = $props();

  const MAX_SHOWN_COUNT = 60;
  const ALL = 'all';
  /** Distance from the end at which the list no longer follows new sentences. */
  const AWAY_PIXELS = 40;

  /** The chosen server's sid, or `ALL`. */
  let chosenServer = $state(ALL);
  const shown = $derived(
    cluster.explanations
      .filter(({ sid }) => chosenServer === ALL || String(sid) === chosenServer)
      .slice(-MAX_SHOWN_COUNT),
  );
  /** The sentence that had the focus last. The Tab key returns to it. */
  let focusedId: number | null = $state(null);
  const stop = $derived(shown.some(({ id }) => id === focusedId) ? focusedId : shown.at(-1)?.id);
  let list: HTMLOListElement;
  /** The user has scrolled up, so the list does not scroll to new sentences. */
  let isAway = $state(false);

  let lastTop = 0;

  function toNewest(): void {
    list.scrollTo({ top: list.scrollHeight });
    // The scroll event comes later, perhaps only after the user has scrolled up again.
    lastTop = list.scrollTop;
  }

  /**
   * Only scrolling up counts as leaving the end, since a list that has just grown is also away from it for a moment.
   */
  function scrolled({ scrollHeight, scrollTop, clientHeight }: HTMLElement): void {
    if (scrollHeight - scrollTop - clientHeight <= AWAY_PIXELS) isAway = false;
    else if (scrollTop < lastTop) isAway = true;
    lastTop = scrollTop;
  }

  $effect(() => {
    if (isActive && shown.length > 0 && !untrack(() => isAway)) toNewest();
  });

  function showMoment(reason: Explanation): void {
    const entry = cluster.timeline.explained.find(({ why }) => why === reason);
    if (entry !== undefined) cluster.playhead.show(entry.atMs);
  }

  const sentences = () => [...list.querySelectorAll('summary')];

  const walk = listKeys({
    at: () => sentences().findIndex((sentence) => sentence === document.activeElement),
    count: () => sentences().length,
    go: (index) => sentences()[index]?.focus(),
  });
</script>

<section aria-labelledby="why">
  <header class="row">
    <h2 id="why">What happens, and why</h2>
    <div class="row">
      <label class="row">
        <input
          type="checkbox"
          checked={cluster.details}
          onchange={(event) => cluster.setDetails(event.currentTarget.checked)}
          data-testid="details"
        />
        Details
      </label>
      <select bind:value={chosenServer} aria-label="Whose story" data-testid="whose">
        <option value={ALL}>All servers</option>
        {#each cluster.servers as { sid, isSelf } (sid)}
          <option value={String(sid)}>Server {sid}{isSelf ? ' (this tab)' : ''}</option>
        {/each}
      </select>
    </div>
  </header>
  {#if isAway}
    <button class="newest" onclick={toNewest}>Back to the newest</button>
  {/if}
  <ol
    bind:this={list}
    aria-label="What happened, newest last. Walk with the arrow keys, open with Enter."
    data-testid="reasons"
    onscroll={({ currentTarget }) => scrolled(currentTarget)}
  >
    {#each shown as reason (reason.id)}
      <li>
        <details data-testid="reason">
          <summary
            class={reason.weight}
            tabindex={reason.id === stop ? 0 : -1}
            onkeydown={walk}
            onfocus={() => (focusedId = reason.id)}
          >
            <time class="mono muted">{preciseTimeOfDay(reason.record.wallTimeMs)}</time>
            <strong>{nameOf(reason)}</strong>
            {lowercaseFirstLetter(reason.sentence)}
          </summary>
          <button class="moment" onclick={() => showMoment(reason)}>Show this moment</button>
          <Evidence {reason} />
        </details>
      </li>
    {:else}
      <li class="muted">Nothing has happened yet.</li>
    {/each}
  </ol>
</section>

<style>
  section {
    position: relative;
    display: flex;
    flex-direction: column;
    gap: var(--space-2);
    min-width: 0;
  }

  header {
    justify-content: space-between;
  }

  label,
  select {
    width: auto;
    font-size: var(--text-sm);
  }

  ol {
    margin: 0;
    padding: 0;
    list-style: none;
  }

  ol {
    /* As high as the content beside it, however long the list is. */
    flex: 1 1 20rem;
    height: 20rem;
    overflow-y: auto;
    font-size: var(--text-sm);
  }

  .newest {
    position: absolute;
    bottom: var(--space-2);
    left: 50%;
    translate: -50%;
    box-shadow: 0 2px 10px rgb(0 0 0 / 25%);
  }

  summary {
    min-height: 2rem;
    padding: var(--space-1) 0;
    cursor: pointer;
  }

  .moment {
    margin: 0 0 var(--space-2) var(--space-4);
  }

  .detail {
    color: var(--text-muted);
  }
</style>
