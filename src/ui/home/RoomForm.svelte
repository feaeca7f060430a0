<!-- The form for opening a room. Says how many closed tabs each number of servers survives. -->
<script lang="ts">
  import { IS_ONE_FILE } from '../util/pageUrl.ts';
  import type { VoterCount } from '../../room/membership/roomLink.ts';

  interface Props {
    onwish: () => void;
    /** Opens a room. Rejects if its code cannot be loaded. */
    onopen: (servers: VoterCount) => Promise<void>;
  }

  const { onwish, onopen }: Props = $props();

  const CHOICES = [
    { count: 1, survives: 'alone: no election, no failover' },
    { count: 3, survives: 'goes on when 1 tab is closed' },
    { count: 5, survives: 'goes on when 2 tabs are closed' },
    { count: 7, survives: 'goes on when 3 tabs are closed' },
  ] as const;

  let count: VoterCount = $state(3);
  let isNotLoaded = $state(false);

  const survives = $derived(CHOICES.find((choice) => choice.count === count)?.survives);

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    isNotLoaded = false;
    onopen(count).catch(() => (isNotLoaded = true));
  }
</script>

<form onsubmit={submit} onpointerenter={onwish} onfocusin={onwish}>
  <p>Each tab that opens the room’s link is one real server, and keeps its data.</p>
  <fieldset>
    <legend class="visually-hidden">How many servers vote?</legend>
    <span aria-hidden="true">Servers:</span>
    {#each CHOICES as choice (choice.count)}
      <label>
        <input type="radio" name="servers" value={choice.count} bind:group={count} />
        {choice.count}
        <span class="visually-hidden">{choice.survives}</span>
      </label>
    {/each}
    <span class="muted" aria-hidden="true">{survives}</span>
  </fieldset>
  <button class="primary" data-testid="open-room">Open a room</button>
  {#if import.meta.env.MODE !== 'site' && !IS_ONE_FILE}
    <p>
      With others, on a network you do not know: <a href="./check.html">will it work here?</a>
    </p>
  {/if}
  {#if isNotLoaded}
    <p role="alert">The room could not be loaded. Try again once this address can be reached.</p>
  {/if}
</form>

<style>
  form {
    display: grid;
    gap: var(--space-3);
    justify-items: start;
  }

  fieldset {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
    align-items: center;
    margin: 0;
    padding: 0;
    border: 0;
  }

  label {
    position: relative;
    display: flex;
    gap: var(--space-2);
    align-items: center;
    padding: var(--space-1) var(--space-3);
    border: 1px solid var(--border);
    border-radius: var(--radius);
    font-weight: 650;
    cursor: pointer;
  }

  label:has(input:checked) {
    border-color: var(--accent);
    outline: 1px solid var(--accent);
  }

  .muted {
    flex-basis: 100%;
    font-size: var(--text-sm);
  }
</style>
