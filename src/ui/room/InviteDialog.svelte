<!-- Hands out the room's link for a chosen role, to copy or to scan. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { errorMessage } from '../../core/base/errors.ts';
  import type { Sid } from '../../core/wire/ids.ts';
  import type { TabServer } from '../../platform/browser/tabServer.ts';
  import { AUDIENCE_PATH, COUNTER_PATH } from '../../room/audience/question.ts';
  import Dialog from '../design/Dialog.svelte';
  import Notice from '../design/Notice.svelte';
  import { isProjector } from '../shell/theme.ts';
  import { copyText } from '../util/copyText.ts';
  import { docsUrl } from '../util/pageUrl.ts';
  import { type InviteRole, listInviteRoles, moveLink } from './inviteRoles.ts';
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
  let settingsProblem: string | null = $state(null);

  const url = $derived(moveLink(server.shareUrl, sharing.guestUrl));
  const roles = $derived(listInviteRoles(url, settings.viewersCannotEdit));
  const ownRole = $derived(roles.find(({ id }) => id === 'control') ?? roles[0]);
  const hasAudience = $derived(isProjector() || sharing.status?.isSetByPage === true);
  const roleId = $derived.by(() => chosen ?? (hasAudience ? 'watch' : ownRole?.id));
  const link = $derived(roles.find(({ id }) => id === roleId)?.url ?? url);

  function readSettings(): Settings {
    const { isDoorClosed, viewersCannotEdit, olderVoters } = server.roomControl;
    return { isDoorClosed, viewersCannotEdit, olderVoters };
  }

  async function save(change: Promise<void>): Promise<void> {
    settingsProblem = await change.then(() => null, errorMessage);
    settings = readSettings();
  }

  function onshared(): void {
    if (chosen !== 'audience') chosen = 'watch';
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
            onchange={() => (chosen = each.id)}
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
      value={link}
      aria-label="Room link"
      translate="no"
      data-testid="room-link"
      onfocus={() => field.select()}
    />
    <strong class="small" role="status">{copied.link === link ? copied.result : ''}</strong>
    <button onclick={copy}>Copy</button>
  </div>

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
