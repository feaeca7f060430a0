<!-- Hands out the room's link for a chosen role, to copy or to scan. -->
<script lang="ts">
  import { AUDIENCE_PATH, COUNTER_PATH } from '../../room/audience/question.ts';
  import type { ControlAdmin } from '../../room/membership/admin.ts';
  import Dialog from '../design/Dialog.svelte';
  import Notice from '../design/Notice.svelte';
  import { docsUrl } from '../util/pageUrl.ts';
  import { type InviteRole, listInviteRoles } from './inviteRoles.ts';
  import QrCode from './QrCode.svelte';

  interface Props {
    /** This tab's link, without its seat. */
    url: string;
    /** Null unless this tab has full control. */
    control: Pick<ControlAdmin, 'isDoorClosed' | 'setDoor'> | null;
    isRoomServerAway: boolean;
    hasPolls: boolean;
    /** Creates the znodes that an audience's phones read. Null if this tab's link does not allow polls. */
    onstartpolls: (() => void) | null;
    onclose: () => void;
  }

  const { url, control, isRoomServerAway, hasPolls, onstartpolls, onclose }: Props = $props();
  const uid = $props.id();

  const LOOPBACK = /^(localhost|.+\.localhost|127(\.\d+){3}|\[::1\])$/;

  let field: HTMLInputElement;
  let chosen: InviteRole | null = $state.raw(null);
  let copyResult = $state('');
  let isClosed = $derived(control?.isDoorClosed ?? false);

  const roles = $derived(listInviteRoles(url));
  const role = $derived(chosen ?? roles[0]);
  const link = $derived(role?.url ?? url);
  const isLocalOnly = $derived(LOOPBACK.test(new URL(url).hostname));

  function choose(next: InviteRole): void {
    chosen = next;
    copyResult = '';
  }

  async function copy(): Promise<void> {
    field.select();
    // Pages without HTTPS have no clipboard.
    if (!('clipboard' in navigator)) {
      copyResult = 'The link is selected. Press Ctrl+C or ⌘C to copy it.';
      return;
    }
    try {
      await navigator.clipboard.writeText(link);
      copyResult = 'Copied.';
    } catch (error) {
      copyResult = `The browser blocked copying (${String(error)}). Press Ctrl+C or ⌘C.`;
    }
  }

  async function setClosed(value: boolean): Promise<void> {
    isClosed = value;
    await control?.setDoor(value);
    isClosed = control?.isDoorClosed ?? false;
  }
</script>

<Dialog title="Invite to this room" isWide {onclose}>
  <div class="columns">
    <div class="stack choices">
      <fieldset>
        <legend class="visually-hidden">What the link allows</legend>
        {#each roles as each (each.id)}
          <label class={['pick', { chosen: each.id === role?.id }]}>
            <input
              type="radio"
              name={uid}
              checked={each.id === role?.id}
              onchange={() => choose(each)}
              data-testid="invite-{each.id}"
            />
            <strong>{each.label}</strong>
            <span class="muted small">{each.description}</span>
          </label>
        {/each}
      </fieldset>
      {#if role?.id === 'audience' && onstartpolls !== null}
        <Notice>
          {#if hasPolls}
            Ask your questions in the Audience tab.
          {:else}
            Starting polls creates the znodes <code translate="no">{AUDIENCE_PATH}</code> and
            <code translate="no">{COUNTER_PATH}</code>, and adds an Audience tab.
          {/if}
          {#snippet actions()}
            <button
              class="small"
              disabled={hasPolls}
              onclick={onstartpolls}
              data-testid="start-polls"
            >
              {hasPolls ? 'Started' : 'Start polls'}
            </button>
          {/snippet}
        </Notice>
      {/if}
      <div class="row">
        <input
          bind:this={field}
          class="grow mono"
          readonly
          value={link}
          aria-label="Room link"
          translate="no"
          data-testid="room-link"
          onfocus={() => field.select()}
        />
        <button class="primary" onclick={copy}>Copy</button>
      </div>
      <p class="muted small">
        <strong role="status">{copyResult}</strong>
        No link is read-only: only an ACL stops people from changing a znode.
        <a href={docsUrl('security#rights')} target="_blank" aria-label="More about rights">More</a>
      </p>
      {#if control !== null}
        <label class="check small">
          <input
            type="checkbox"
            bind:checked={() => isClosed, setClosed}
            data-testid="close-room"
          />
          Close the room to newcomers. Servers that were here can still return.
        </label>
      {/if}
    </div>
    {#if isRoomServerAway || isLocalOnly}
      <div class="aside small">
        {#if isRoomServerAway}
          <strong>This link works only in this browser.</strong>
          <p class="muted">Other browsers and phones need a room server to find this tab.</p>
        {:else}
          <strong>This link works only on this machine.</strong>
          <p class="muted">
            For phones and a QR code, run <code translate="no">npm start -- --host</code> and open the
            network address that it prints.
          </p>
        {/if}
      </div>
    {:else}
      <QrCode text={link} />
    {/if}
  </div>
</Dialog>

<style>
  .columns {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-4) var(--space-6);
    justify-content: center;
  }

  .choices {
    flex: 1 1 20rem;
    min-width: 0;
  }

  label.pick {
    display: grid;
    grid-template-columns: auto 1fr;
    column-gap: 0.625rem;
    align-items: center;
    padding: var(--space-2) var(--space-3);
  }

  label.chosen {
    background: var(--accent-soft);
  }

  label span {
    grid-column: 2;
  }

  .aside {
    display: grid;
    flex: 0 1 16rem;
    gap: var(--space-1);
    place-content: center;
    padding: var(--space-4);
    border-radius: var(--radius-lg);
    background: var(--surface-muted);
    text-align: center;
    text-wrap: balance;
  }

  /* A line break after a hyphen would change how the command reads. */
  code {
    white-space: nowrap;
  }
</style>
