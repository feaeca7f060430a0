<!-- The less common filters of the message sequence, and its spacing. -->
<script lang="ts">
  import { MESSAGE_KINDS, type MessageKind } from '../../../events/model/index.ts';
  import type { SequenceState } from './sequenceState.svelte.ts';

  interface Props {
    sequence: SequenceState;
  }

  const { sequence }: Props = $props();

  const KIND_NAMES: Readonly<Record<MessageKind, string>> = {
    vote: 'Votes',
    sync: 'Leader sync',
    request: 'Requests',
    proposal: 'Proposals',
    ack: 'ACKs',
    commit: 'Commits',
    ping: 'Pings',
  };
  const SPACINGS = [
    ['Even', 0],
    ['By time, in seconds', 0.005],
    ['By time, in milliseconds', 1],
  ] as const;
</script>

<fieldset class="kinds">
  <legend>Show</legend>
  {#each MESSAGE_KINDS as kind (kind)}
    <label class="check">
      <input
        type="checkbox"
        style:accent-color="var(--{kind})"
        checked={!sequence.hiddenKinds.has(kind)}
        onchange={() => sequence.toggleKind(kind)}
      />
      {KIND_NAMES[kind]}
    </label>
  {/each}
  <label class="check">
    <input type="checkbox" bind:checked={sequence.showsSessions} /> Sessions
  </label>
  <label class="check">
    <input type="checkbox" bind:checked={sequence.showsEvents} /> Server events
  </label>
  <label class="check">
    <input
      type="checkbox"
      bind:checked={sequence.showsMinorEvents}
      disabled={!sequence.showsEvents}
    />
    Minor events
  </label>
</fieldset>
<fieldset class="servers">
  <legend>Servers</legend>
  {#each sequence.sids as sid (sid)}
    <label class="check">
      <input
        type="checkbox"
        checked={sequence.shownSids.includes(sid)}
        onchange={() => sequence.toggleSid(sid)}
      />
      {sid}
    </label>
  {/each}
</fieldset>
<label class="field">
  <strong>Spacing</strong>
  <select bind:value={sequence.remPerMs}>
    {#each SPACINGS as [name, remPerMs] (name)}
      <option value={remPerMs}>{name}</option>
    {/each}
  </select>
</label>

<style>
  fieldset {
    display: grid;
    gap: var(--space-1);
  }

  .kinds {
    grid-template-columns: 1fr 1fr;
  }

  .servers {
    grid-template-columns: repeat(auto-fill, 3rem);
  }

  legend {
    margin-bottom: var(--space-1);
    padding: 0;
    font-weight: 650;
  }
</style>
