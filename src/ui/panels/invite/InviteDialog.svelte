<!-- Hands out the room's link for a chosen role, to copy or to scan. -->
<script module lang="ts">
  /** What outlasts the dialog, by the tab's server. */
  const guestRoles = new WeakMap<object, InviteRole['id']>();
  const warnedOfAddressBar = new WeakSet<object>();
</script>

<script lang="ts">
  import { onMount } from 'svelte';
  import { errorMessage } from '../../../core/base/errors.ts';
  import type { Sid } from '../../../core/wire/ids.ts';
  import type { TabServer } from '../../../platform/browser/tabServer.ts';
  import { AUDIENCE_PATH, COUNTER_PATH } from '../../../room/audience/question.ts';
  import Dialog from '../../base/design/Dialog.svelte';
  import Notice from '../../base/design/Notice.svelte';
  import { isProjector } from '../../base/shell/theme.ts';
  import { copyText } from '../../base/util/copyText.ts';
  import { docsUrl } from '../../base/util/pageUrl.ts';
  import { isTemporaryAddress } from './guestAddresses.ts';
  import { type InviteRole, listInviteRoles, moveLink } from './inviteRoles.ts';
  import { isLocalHost } from '../../base/util/localNetwork.ts';
  import SharePanel from './SharePanel.svelte';
  import { SharingState } from './sharingState.svelte.ts';

  type Settings = Pick<
    TabServer['roomControl'],
    'isDoorClosed' | 'viewersCannotEdit' | 'olderVoters'
  >;

  interface Props {
    server: Pick<TabServer, 'shareUrl' | 'right' | 'onChange'> & {
      readonly roomControl: Settings &
        Pick<TabServer['roomControl'], 'setDoor' | 'setViewersCannotEdit'>;
    };
    isRoomServerAway: boolean;
    /** The voters of other browsers without which there would be no quorum. */
    neededGuests?: readonly Sid[];
    hasPolls: boolean;
    /** The role that is selected at first. */
    role?: InviteRole['id'] | null;
    /** Creates the znodes that an audience's phones read. Null if this tab's link does not allow polls. */
    onstartpolls: (() => void) | null;
    onclose: () => void;
  }

  const {
    server,
    isRoomServerAway,
    neededGuests = [],
    hasPolls,
    role = null,
    onstartpolls,
    onclose,
  }: Props = $props();
  const uid = $props.id();

  const sharing = new SharingState();

  let field: HTMLInputElement;
  let chosen: InviteRole['id'] | null = $derived(role);
  let copied = $state.raw({ link: '', result: '' });
  let settings = $state.raw(readSettings());
  let showsAddressBarWarning = $state(false);
  let settingsProblem: string | null = $state(null);

  const url = $derived(moveLink(server.shareUrl, sharing.guestUrl));
  const roles = $derived(listInviteRoles(url, settings.viewersCannotEdit, !isRoomServerAway));
  const ownRole = $derived(roles.find(({ id }) => id === 'control') ?? roles[0]);
  const hasAudience = $derived(
    isProjector() || sharing.hasTunnel || sharing.status?.isSetByPage === true,
  );
  const roleId = $derived.by(
    () => chosen ?? (hasAudience ? (guestRoles.get(server) ?? 'watch') : ownRole?.id),
  );
  const link = $derived(roles.find(({ id }) => id === roleId)?.url ?? url);
  const isPublic = $derived(
    !isRoomServerAway && (sharing.publicUrl !== null || !isLocalHost(new URL(link).hostname)),
  );

  function choose(id: InviteRole['id']): void {
    chosen = id;
    if (id !== 'control') guestRoles.set(server, id);
  }

  /** Full control was chosen for a link that fewer people could open. */
  function dropFullControl(): void {
    if (chosen === 'control') choose('watch');
    chosen ??= guestRoles.get(server) ?? 'watch';
  }

  function readSettings(): Settings {
    const { isDoorClosed, viewersCannotEdit, olderVoters } = server.roomControl;
    return { isDoorClosed, viewersCannotEdit, olderVoters };
  }

  async function save(change: Promise<void>): Promise<void> {
    settingsProblem = await change.then(() => null, errorMessage);
    settings = readSettings();
  }

  function onshared(): void {
    dropFullControl();
    if (server.right === 'control') void save(server.roomControl.setViewersCannotEdit(true));
  }

  async function copy(): Promise<void> {
    field.select();
    const result = await copyText(link).then(
      () => 'Copied.',
      (error: unknown) => `Copying failed (${errorMessage(error)}). Press Ctrl+C or ⌘C.`,
    );
    copied = { link, result };
  }

  const hasRoomServer = $derived(!isRoomServerAway);
  $effect(() => (hasRoomServer ? sharing.connect(server.shareUrl) : undefined));
  $effect(() => {
    if (sharing.guestUrl === null || server.right !== 'control' || warnedOfAddressBar.has(server))
      return;
    warnedOfAddressBar.add(server);
    showsAddressBarWarning = true;
  });
  onMount(() => server.onChange(() => (settings = readSettings())));
</script>

<Dialog title="Invite to this room" isWide {onclose}>
  <div class="columns">
    <fieldset>
      <legend class="visually-hidden">What the link allows</legend>
      {#each roles as each (each.id)}
        <label class={['pick', { chosen: each.id === roleId }]}>
          <input
            type="radio"
            name={uid}
            checked={each.id === roleId}
            onchange={() => choose(each.id)}
            data-testid="invite-{each.id}"
          />
          <strong>{each.label}</strong>
          <span class="muted small">{each.description}</span>
        </label>
      {/each}
    </fieldset>

    <SharePanel
      {sharing}
      {link}
      isFullControl={roleId === 'control'}
      {isRoomServerAway}
      {neededGuests}
      {onshared}
      ontunnel={dropFullControl}
    />
  </div>
  {#if roleId === 'audience' && onstartpolls !== null}
    <Notice>
      {#if hasPolls}
        Ask your questions in the Demo tab.
      {:else}
        Starting polls creates the znodes <code translate="no">{AUDIENCE_PATH}</code> and
        <code translate="no">{COUNTER_PATH}</code>.
      {/if}
      {#snippet actions()}
        <button class="small" disabled={hasPolls} onclick={onstartpolls} data-testid="start-polls">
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
      value={sharing.isOpeningTunnel ? '' : link}
      placeholder={sharing.isOpeningTunnel
        ? 'The link appears when the tunnel is connected.'
        : undefined}
      aria-label="Room link"
      translate="no"
      data-testid="room-link"
      onfocus={() => field.select()}
    />
    <strong class="small" role="status">{copied.link === link ? copied.result : ''}</strong>
    <button disabled={sharing.isOpeningTunnel} onclick={copy}>Copy</button>
  </div>
  {#if isPublic && roleId === 'control'}
    <Notice tone="danger" data-testid="control-warning">
      Anybody who gets this public link has full control, and its keys cannot be revoked.
    </Notice>
  {/if}
  {#if isPublic && sharing.status !== null && (roleId === 'server' || roleId === 'control')}
    <Notice data-testid="seat-warning">
      {isTemporaryAddress(sharing.status)
        ? 'This address is temporary, and guests lose their servers’ data when it ends.'
        : 'If this address changes, guests lose their servers’ data.'}
      Keep a majority of the voters in this browser.
    </Notice>
  {/if}
  {#if showsAddressBarWarning}
    <p class="muted small" role="status" data-testid="address-bar-warning">
      Showing your screen? The address bar has the room’s control key. Full screen hides it.
    </p>
  {/if}

  <div class="row settings small">
    {#if server.right === 'control'}
      <label class="check">
        <input
          type="checkbox"
          checked={settings.viewersCannotEdit}
          onchange={({ currentTarget }) =>
            save(server.roomControl.setViewersCannotEdit(currentTarget.checked))}
        />
        Viewers cannot edit
      </label>
      <label class="check">
        <input
          type="checkbox"
          checked={settings.isDoorClosed}
          onchange={({ currentTarget }) => save(server.roomControl.setDoor(currentTarget.checked))}
          data-testid="close-room"
        />
        Close the room to newcomers
      </label>
    {/if}
    <a href={docsUrl('security#rights')} target="_blank">More about rights</a>
  </div>
  {#if settingsProblem !== null}
    <Notice tone="danger">This browser could not store the setting: {settingsProblem}</Notice>
  {/if}
  {#each settings.viewersCannotEdit ? settings.olderVoters : [] as sid (sid)}
    <Notice tone="danger">
      Server {sid} runs an older version of Tabkeeper, so viewers can edit whenever it leads. Reload its
      tab, or update its process.
    </Notice>
  {/each}
</Dialog>

<style>
  .columns {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-4);
  }

  fieldset {
    display: grid;
    flex: 1 1 19rem;
    gap: var(--space-2);
    min-width: 0;
  }

  label.pick {
    display: grid;
    grid-template-columns: auto 1fr;
    column-gap: 0.625rem;
    align-content: center;
    align-items: center;
    padding: var(--space-2) var(--space-3);
    border: 1px solid var(--border);
    border-radius: var(--radius-lg);
  }

  label.chosen {
    border-color: var(--accent);
    background: var(--accent-soft);
  }

  label span {
    grid-column: 2;
  }

  .settings {
    column-gap: var(--space-6);
  }
</style>
