<!-- The filters of the sequence, and the spacing of its rows. -->
<script lang="ts">
  import { MESSAGE_KINDS } from '../../events/messages.ts';
  import KindMark from '../state/KindMark.svelte';
  import { MARKS } from '../state/marks.ts';
  import type { SequenceState } from './sequenceState.svelte.ts';

  interface Props {
    sequence: SequenceState;
    /** The spacing has changed, so all rows have moved. */
    onrespace: () => void;
  }

  const { sequence, onrespace }: Props = $props();
</script>

<div class="row filters">
  <fieldset class="row">
    <legend>Kinds</legend>
    {#each MESSAGE_KINDS as kind (kind)}
      <label>
        <input
          type="checkbox"
          checked={!sequence.hiddenKinds.has(kind)}
          onchange={() => sequence.toggleKind(kind)}
        />
        <KindMark {kind} />
        {MARKS[kind].word}
      </label>
    {/each}
    <label><input type="checkbox" bind:checked={sequence.marks} /> what happens in a server</label>
    <label><input type="checkbox" bind:checked={sequence.details} /> its small steps too</label>
  </fieldset>
  <fieldset class="row">
    <legend>Servers</legend>
    {#each sequence.sids as sid (sid)}
      <label>
        <input
          type="checkbox"
          checked={!sequence.hiddenSids.has(sid)}
          onchange={() => sequence.toggleSid(sid)}
        />
        {sid}
      </label>
    {/each}
  </fieldset>
  <label class="field">
    <span class="muted">Session</span>
    <input bind:value={sequence.session} placeholder="0x…" data-testid="sequence-session" />
  </label>
  <label class="field">
    <span class="muted">Znode</span>
    <input bind:value={sequence.path} placeholder="/path" data-testid="sequence-path" />
  </label>
  <fieldset class="row">
    <legend>Spacing</legend>
    <label>
      <input type="radio" bind:group={sequence.spacing} value="order" onchange={onrespace} /> in order
    </label>
    <label>
      <input type="radio" bind:group={sequence.spacing} value="time" onchange={onrespace} /> to scale
    </label>
    {#if sequence.spacing === 'time'}
      <label class="field">
        Zoom <input type="range" min="-4" max="8" step="1" bind:value={sequence.zoom} />
      </label>
    {/if}
  </fieldset>
</div>

<style>
  .filters {
    gap: var(--space-2) var(--space-6);
    font-size: var(--text-sm);
  }

  fieldset {
    gap: var(--space-1) var(--space-3);
    margin: 0;
    padding: 0;
    border: 0;
  }

  legend {
    float: left;
    padding: 0;
    color: var(--text-muted);
  }

  label {
    display: inline-flex;
    gap: var(--space-1);
    align-items: center;
    min-height: 2rem;
  }

  [type='checkbox'],
  [type='radio'],
  [type='range'] {
    width: auto;
    padding: 0;
    accent-color: var(--accent);
  }

  .field input {
    max-width: 9rem;
  }
</style>
