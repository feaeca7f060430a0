<!-- Shows what a change of the voters does to the quorum, and asks for confirmation. -->
<script lang="ts">
  import { onDestroy } from 'svelte';
  import type { MembershipCommand } from '../../../core/ports/command.ts';
  import { serverList } from '../../../events/narration/index.ts';
  import { FaultError } from '../../../faults/fault.ts';
  import { formatMembershipCommand } from '../../../faults/membershipCommand.ts';
  import type { VoterChangePreview } from '../../../room/membership/seats/voterChange.ts';
  import Dialog from '../../base/design/Dialog.svelte';
  import Notice from '../../base/design/Notice.svelte';
  import type { RoomState } from './roomState.svelte.ts';
  import { adviseVoterChange, type VoterChangeAdvice } from './voterChangeAdvice.ts';
  import { describeCommand } from './voterChangeText.ts';

  interface Props {
    room: RoomState;
    command: MembershipCommand;
    /** The user has chosen the change that the advice offers. */
    onswitch: (command: MembershipCommand) => void;
    onclose: () => void;
  }

  const { room, command, onswitch, onclose }: Props = $props();

  /** What the user confirmed. It stays in view while the room changes. */
  let confirmed: {
    readonly preview: VoterChangePreview | null;
    readonly advice: VoterChangeAdvice | null;
  } | null = $state.raw(null);
  let refusal: string | null = $state(null);
  let isClosed = false;

  const { title, effect } = $derived(describeCommand(command, room.snapshot.room.seats));
  /** Null if the command no longer applies, because somebody else has changed the voters. */
  const preview: VoterChangePreview | null = $derived.by(() => {
    if (confirmed !== null) return confirmed.preview;
    // Recomputed whenever a server comes or goes.
    void room.members;
    try {
      return room.server.roomControl.preview(command);
    } catch (error) {
      if (error instanceof FaultError) return null;
      throw error;
    }
  });
  const obstacle = $derived(
    preview === null ? 'The voters have changed already.' : (preview.obstacle?.text ?? null),
  );
  const advice: VoterChangeAdvice | null = $derived.by(() =>
    confirmed === null
      ? preview && adviseVoterChange(preview, room.snapshot.room.seats)
      : confirmed.advice,
  );

  async function confirm(): Promise<void> {
    confirmed = { preview, advice };
    refusal = null;
    room.voterChangeProblem = null;
    const result = await room.server.roomControl.fault(formatMembershipCommand(command));
    // If this dialog is already closed, do not call `onclose`: it would close whichever dialog the
    // user has opened since.
    if (isClosed) room.voterChangeProblem ??= result;
    else if (result === null) onclose();
    else [refusal, confirmed] = [result, null];
  }

  onDestroy(() => (isClosed = true));
</script>

<Dialog {title} {onclose} isSticky={confirmed !== null} testid="voter-change">
  <p>{effect}</p>
  {#if preview !== null}
    {const outlooks = $derived([preview.before, preview.after])}
    <table>
      <thead>
        <tr>
          <td></td>
          <th scope="col">Now</th>
          <th scope="col">After</th>
        </tr>
      </thead>
      <tbody>
        <tr>
          <th scope="row">Voters</th>
          {#each outlooks as { voters }, index (index)}<td>{voters.join(', ')}</td>{/each}
        </tr>
        <tr>
          <th scope="row">Quorum</th>
          {#each outlooks as { voters, quorumSize }, index (index)}
            <td>{quorumSize} of {voters.length}</td>
          {/each}
        </tr>
        <tr>
          <th scope="row">Tolerated failures</th>
          {#each outlooks as { spareCount }, index (index)}
            <td>{spareCount < 0 ? 'no quorum' : spareCount}</td>
          {/each}
        </tr>
      </tbody>
    </table>
    {#if preview.before.missing.length > 0}
      <p class="muted small" data-testid="voter-change-missing">
        These numbers count {serverList(preview.before.missing)} as missing.
      </p>
    {/if}
  {/if}
  {#if obstacle !== null || refusal !== null}
    <Notice tone="danger" data-testid="voter-change-refused">{obstacle ?? refusal}</Notice>
  {:else if advice !== null}
    {const { text, isWarning, alternative } = $derived(advice)}
    <Notice tone={isWarning ? 'danger' : 'info'} data-testid="voter-change-risk">
      {text}
      {#snippet actions()}
        {#if alternative !== undefined}
          <button
            class="small primary"
            disabled={confirmed !== null}
            onclick={() => onswitch(alternative.command)}
            data-testid="voter-change-alternative"
          >
            {alternative.label}
          </button>
        {/if}
      {/snippet}
    </Notice>
  {/if}
  {#snippet footer()}
    <span class="grow muted small" role="status">
      {confirmed === null
        ? 'Clients keep their sessions.'
        : 'The change continues if you close this.'}
    </span>
    <button
      data-destructive
      class={{ primary: advice?.alternative === undefined }}
      disabled={obstacle !== null || confirmed !== null}
      onclick={confirm}
      data-testid="voter-change-confirm"
    >
      {confirmed === null ? 'Reconfigure' : 'Reconfiguring…'}
    </button>
  {/snippet}
</Dialog>

<style>
  table {
    width: 100%;
    border-collapse: collapse;
    font-variant-numeric: tabular-nums;
  }

  th,
  td {
    padding: var(--space-1) var(--space-3) var(--space-1) 0;
    border: none;
    text-align: left;
  }

  tbody th {
    font-weight: inherit;
  }
</style>
