<!-- The side of the Invite dialog that says who can open the link: the buttons that share the room, or its QR code. -->
<script lang="ts">
  import type { Sid } from '../../../core/wire/ids.ts';
  import type { SharingCommand } from '../../../room/membership/signalling/sharingMessages.ts';
  import { docsUrl } from '../../base/util/pageUrl.ts';
  import { isForeignFrame } from '../../base/util/foreignFrame.ts';
  import { serverList } from '../../../events/text/sentence.ts';
  import { isLoopback } from '../../base/util/localNetwork.ts';
  import QrCode from './QrCode.svelte';
  import SharedAddress from './SharedAddress.svelte';
  import type { SharingState } from './sharingState.svelte.ts';
  import TunnelOffer from './TunnelOffer.svelte';

  interface Props {
    sharing: SharingState;
    link: string;
    isFullControl: boolean;
    isRoomServerAway: boolean;
    /** The voters of other browsers without which there would be no quorum. */
    neededGuests: readonly Sid[];
    /** Called when the user has shared the room. */
    onshared: () => void;
    /** Called when the user has asked for a tunnel. */
    ontunnel: () => void;
  }

  const {
    sharing,
    link,
    isFullControl,
    isRoomServerAway,
    neededGuests,
    onshared,
    ontunnel,
  }: Props = $props();

  const STOPPED = {
    lan: 'Sharing has stopped. Devices with a direct connection stay until they reload; relayed ones are disconnected. Their servers keep their data.',
    tunnel:
      'The tunnel has ended, and its address is gone for good. Devices with a direct connection stay until they reload.',
    public:
      'Links no longer use the public address. Devices that joined there stay until they reload. Stop your tunnel to keep others out.',
  };

  let isEnteringAddress = $state(false);
  let isConfirmingStop = $state(false);
  let address = $state('');
  let stopText = $state('');
  /** The link whose QR code the user has asked for. */
  let revealedLink = $state('');

  const { status, guestUrl, check } = $derived(sharing);
  const isLocalOnly = $derived(guestUrl === null && isLoopback(new URL(link).hostname));
  const isPublic = $derived(status !== null && status.publicUrl !== null);
  const hasTunnel = $derived(status?.tunnel?.state === 'connected');
  /** The page at a mistyped address could read the link's secrets. */
  const isUnverified = $derived(isPublic && (check === null ? !hasTunnel : check.problem !== null));

  async function share(command: SharingCommand): Promise<void> {
    if (!(await sharing.change(command))) return;
    isEnteringAddress = false;
    stopText = '';
    onshared();
  }

  function startTunnel(): void {
    stopText = '';
    ontunnel();
    void sharing.change({ kind: 'startTunnel' });
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void share({ kind: 'setPublicUrl', url: address });
  }

  function showForm(isShown: boolean): void {
    isEnteringAddress = isShown;
    sharing.problem = null;
  }

  function askToStop(): void {
    if (neededGuests.length > 0) isConfirmingStop = true;
    else void stop();
  }

  async function stop(): Promise<void> {
    isConfirmingStop = false;
    const closesLan = status?.isAlwaysOnLan === false && status.lanUrl !== null;
    const text = `${closesLan ? STOPPED.lan : ''} ${isPublic ? STOPPED[hasTunnel ? 'tunnel' : 'public'] : ''}`;
    if (await sharing.change({ kind: 'stop' })) stopText = text;
  }
</script>

<div class="share small" data-testid="share-panel">
  {#if isRoomServerAway}
    <strong>
      {isForeignFrame()
        ? 'This room exists only inside this page.'
        : 'This link works only in this browser.'}
    </strong>
    <p class="muted">Other browsers and phones need a room server to find this tab.</p>
  {:else if sharing.isLoading}
    <p class="muted">Asking the room server…</p>
  {:else if sharing.isOpeningTunnel}
    <strong>Opening a tunnel</strong>
    <progress aria-label="Opening a tunnel"></progress>
    <p class="muted" role="status">
      {status?.tunnel?.state === 'requesting'
        ? 'Asking Cloudflare for an address…'
        : 'Connecting to Cloudflare…'}
    </p>
    <button onclick={() => sharing.change({ kind: 'stopTunnel' })}>Cancel</button>
  {:else if isConfirmingStop && neededGuests.length > 0}
    <strong>The room may lose its quorum</strong>
    <p role="alert">
      It has no majority without {serverList(neededGuests)}.
      {hasTunnel
        ? 'The next tunnel has another address, at which their browsers will not have their data.'
        : 'Servers on other devices cannot reconnect until you share again.'}
    </p>
    <div class="row">
      <button
        class="primary"
        onclick={() => (isConfirmingStop = false)}
        {@attach (button) => button.focus()}
      >
        Keep sharing
      </button>
      <button onclick={stop}>Stop anyway</button>
    </div>
  {:else if isEnteringAddress}
    <form class="stack" onsubmit={submit}>
      <label class="field">
        <strong>Public address</strong>
        <input
          bind:value={address}
          {@attach (input) => input.focus()}
          inputmode="url"
          placeholder="https://rooms.example.org"
          maxlength="500"
          required
        />
      </label>
      <p class="muted">
        Run a <a href={docsUrl('sharing#from-anywhere')} target="_blank">tunnel or proxy</a> to
        <span translate="no">{location.host.replace('localhost', '127.0.0.1')}</span>, and enter its
        address.
      </p>
      <div class="row">
        <button class="primary">Use this address</button>
        <button type="button" onclick={() => showForm(false)}>Cancel</button>
      </div>
    </form>
  {:else if isLocalOnly && status === null}
    <strong>This link works only on this machine.</strong>
    <p class="muted">
      Through Docker, a dev container or SSH, start the room server with <code translate="no">
        --public-url
      </code>
      and
      <a href={docsUrl('sharing#containers-wsl-and-ssh')} target="_blank">
        an address that guests can reach
      </a>.
    </p>
    <p class="muted">
      Otherwise, run <code translate="no">npm start -- --host</code> and open the network address that
      it prints.
    </p>
  {:else}
    {#if isLocalOnly}
      <strong>Only this computer can join</strong>
      <button class="primary" onclick={() => share({ kind: 'shareOnLan', address: null })}>
        Share on this network
      </button>
      <p class="muted">Devices on your Wi-Fi can then open the link. Your room keeps running.</p>
    {:else if revealedLink === link || !(isFullControl || isUnverified)}
      <QrCode text={link} />
    {:else}
      {#if isFullControl}<p>Anyone who scans this code gets full control.</p>{/if}
      <button onclick={() => (revealedLink = link)}>Show QR code</button>
    {/if}
    {#if status !== null && guestUrl !== null}
      <SharedAddress {sharing} {status} {guestUrl} onstop={askToStop} />
    {/if}
    {#if status !== null}
      {#if !isPublic}<TunnelOffer
          tunnel={status.tunnel}
          isCompact={!isLocalOnly}
          onstart={startTunnel}
        />{/if}
      <button class="link" onclick={() => showForm(true)}>
        {isPublic ? 'Change the address…' : 'Use a public address…'}
      </button>
    {/if}
    {#if stopText !== ''}<p role="status">{stopText}</p>{/if}
  {/if}
  {#if sharing.problem !== null && !isRoomServerAway}
    <p class="error" role="alert">{sharing.problem}</p>
  {/if}
</div>

<style>
  .share {
    display: flex;
    flex: 1 1 17rem;
    flex-direction: column;
    gap: var(--space-2);
    align-items: center;
    justify-content: center;
    min-width: 0;
    padding: var(--space-3) var(--space-4);
    border-radius: var(--radius-lg);
    background: var(--surface-muted);
    text-align: center;
    text-wrap: balance;
    overflow-wrap: anywhere;
  }

  strong {
    font-size: var(--text-prose);
  }

  .row {
    justify-content: center;
  }

  /* A line break after a hyphen would change how the command reads. */
  code {
    white-space: nowrap;
  }
</style>
