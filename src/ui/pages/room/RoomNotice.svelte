<!-- The one notice below a room's diagram: the most serious problem, if there is any. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { errorMessage } from '../../../core/base/errors.ts';
  import { watchWebRtcRefusal } from '../../../platform/browser/net/webRtcRefusal.ts';
  import Lazy from '../../base/design/Lazy.svelte';
  import Notice from '../../base/design/Notice.svelte';
  import { watchHost } from '../../base/util/hostState.svelte.ts';
  import { docsUrl, FRONT_URL, NEW_ROOM_HASH } from '../../base/util/pageUrl.ts';
  import DroppedHistoriesNotice from '../../panels/storage/DroppedHistoriesNotice.svelte';
  import { lacksLeaderWithoutFault, watchLateTimers } from './lateTimers.ts';
  import MissingServersNotice from './MissingServersNotice.svelte';
  import { describeObserver } from './observerText.ts';
  import OneWebSocketNotice from './OneWebSocketNotice.svelte';
  import RoomServerNotice from './RoomServerNotice.svelte';
  import type { RoomState } from './roomState.svelte.ts';
  import { storageDamage } from './storageDamage.svelte.ts';

  interface Props {
    room: RoomState;
    signallingUrl: string | null;
    isFirstVisit: boolean;
  }

  const { room, signallingUrl, isFirstVisit }: Props = $props();

  let dismissedChange: string | null = $state(null);
  let webRtcRefusal: string | null = $state(null);
  let areTimersLate = $state(false);
  let wipeError: string | null = $state(null);

  const ownServer = $derived(room.server.withServer);
  const trouble = $derived(room.advice?.trouble);
  const host = watchHost(() => trouble?.action === 'startOrReload');
  /**
   * This browser has no data for the room, and nobody else is present. The user may be looking for
   * data that is stored under another origin.
   */
  const isUnknownRoom = $derived(
    isFirstVisit &&
      !storageDamage.wasFound &&
      room.advice !== null &&
      room.health.kind === 'lostQuorum' &&
      room.members.every(({ isSelf, presence }) => isSelf || presence === 'absent'),
  );
  const divergedSids = $derived(
    room.members.flatMap(({ sid, hasDiverged }) => (hasDiverged ? sid : [])),
  );
  const needsRelay = $derived(
    room.health.kind === 'electing' && room.health.waitsFor?.kind === 'link',
  );
  const observerText = $derived(describeObserver(room.snapshot, room.server));

  function wipe(): void {
    wipeError = null;
    ownServer?.wipeAndRejoin().catch((error: unknown) => (wipeError = errorMessage(error)));
  }

  onMount(() => watchWebRtcRefusal((refusal) => (webRtcRefusal = refusal)));
  onMount(() => watchLateTimers(document, (areLate) => (areTimersLate = areLate)));
</script>

{#if ownServer !== null && room.newerData !== null && room.status.stopped !== null}
  {const text = $derived(room.status.stopped)}
  <Lazy name="a notice" load={() => import('./NewerDataNotice.svelte')}>
    {#snippet children({ default: NewerDataNotice })}
      <NewerDataNotice server={ownServer} {text} isDownloaded={room.newerData === 'downloaded'} />
    {/snippet}
  </Lazy>
{:else if room.isShared === false && room.server.right === 'watch' && !room.status.serving}
  <Notice data-testid="shut-out">
    <strong>The host has stopped sharing this room.</strong> If they share it again, you may need a
    new link.
  </Notice>
{:else if
  ownServer !== null &&
  (room.seesOtherHistory || divergedSids.length > 0) &&
  room.health.kind !== 'stopped'
}
  <Lazy name="a notice" load={() => import('./OtherCopyNotice.svelte')}>
    {#snippet children({ default: OtherCopyNotice })}
      <OtherCopyNotice server={ownServer} {divergedSids} canJoin={room.seesOtherHistory} />
    {/snippet}
  </Lazy>
{:else if storageDamage.found !== null}
  {const damage = $derived(storageDamage.found)}
  <Lazy name="a notice" load={() => import('./StorageDamageNotice.svelte')}>
    {#snippet children({ default: StorageDamageNotice })}
      <StorageDamageNotice {damage} ondismiss={() => storageDamage.dismiss()} />
    {/snippet}
  </Lazy>
{:else if areTimersLate && room.health.kind !== 'stopped' && lacksLeaderWithoutFault(room.snapshot)}
  <Notice tone="danger" data-testid="too-busy">
    <strong>This computer is too busy.</strong> Close other programs or tabs, so that the servers
    can answer each other in time.
  </Notice>
{:else if trouble?.action === 'continue'}
  <MissingServersNotice {room} text={trouble.text} />
{:else if trouble !== undefined}
  <Notice tone="danger">
    {trouble.text}
    {#if wipeError !== null}<strong>{wipeError}</strong>{/if}
    {#snippet actions()}
      {#if trouble.action === 'wipe'}
        <button class="small" onclick={wipe} data-destructive>Wipe it and rejoin</button>
      {:else if trouble.action === 'start' || trouble.action === 'startOrReload'}
        <button class="small" onclick={() => ownServer?.start()}>Start it again</button>
        {#if
          trouble.action === 'startOrReload' && host.state !== null && host.state !== 'unreachable'
        }
          <button class="small" onclick={() => location.reload()} data-destructive>Reload</button>
        {/if}
      {:else}
        <a class="button small" href={FRONT_URL + NEW_ROOM_HASH}>Open a new room</a>
      {/if}
    {/snippet}
  </Notice>
{:else if needsRelay && room.snapshot.room.circumstances.hasOneWebSocket === true}
  <OneWebSocketNotice shareUrl={room.server.shareUrl} />
{:else if room.frames.failure !== null}
  <Notice tone="danger" ondismiss={() => (room.frames.failure = null)} data-testid="frame-failed">
    <strong>Server {room.frames.failure.sid} could not start in this window.</strong>
    {room.frames.failure.reason}
  </Notice>
{:else if webRtcRefusal !== null}
  <Notice tone="danger" data-testid="webrtc-refused">
    The browser allows this tab no more WebRTC connections ({webRtcRefusal}). If peer links are slow
    or missing, close the tab and open the room’s link again.
  </Notice>
{:else if room.voterChangeProblem !== null}
  <Notice
    tone="danger"
    ondismiss={() => (room.voterChangeProblem = null)}
    data-testid="voter-change-failed"
  >
    <strong>The change of voters was not confirmed.</strong>
    {room.voterChangeProblem}
  </Notice>
{:else if room.roomServerProblem !== null && !room.isRoomServerNoticeDismissed}
  <RoomServerNotice
    url={signallingUrl}
    problem={room.roomServerProblem}
    ondismiss={() => (room.isRoomServerNoticeDismissed = true)}
  />
{:else if room.addressProblem !== null}
  <Notice tone="danger" ondismiss={() => (room.addressProblem = null)} data-testid="address-dead">
    <strong>Guests cannot join from the internet.</strong>
    {room.addressProblem}
    {#snippet actions()}
      <button class="small" onclick={() => (room.isInviting = room.isSharingAgain = true)}>
        Share again…
      </button>
    {/snippet}
  </Notice>
{:else if room.addressChange !== null && room.addressChange !== dismissedChange}
  <Notice ondismiss={() => (dismissedChange = room.addressChange)} data-testid="address-changed">
    {room.addressChange}
    <a href={docsUrl('troubleshooting#the-address-has-changed')} target="_blank">What to do</a>
  </Notice>
{:else if room.hasSharingEnded}
  <Notice ondismiss={() => (room.hasSharingEnded = false)} data-testid="sharing-ended">
    Sharing has ended, so other devices cannot join. You can share the room again from Invite.
  </Notice>
{:else if isUnknownRoom && !room.server.hasBareAddress}
  <Notice data-testid="unknown-room">
    Expecting data? This browser has none for this room at
    <span translate="no">{location.origin}</span>. Open the link at the address and port where it
    was written.
  </Notice>
{:else if observerText !== null && !room.isObserverNoticeDismissed}
  <Notice ondismiss={() => (room.isObserverNoticeDismissed = true)} data-testid="why-observer">
    {observerText}
  </Notice>
{:else}
  <DroppedHistoriesNotice room={room.server.room} />
{/if}
