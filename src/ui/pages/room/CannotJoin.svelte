<!-- Says why this tab cannot join the room, and offers the ways forward. -->
<script lang="ts">
  import { toAudienceLink } from '../../../room/membership/invites/invitations.ts';
  import {
    formatRoomLink,
    removeSid,
    type RoomLink,
  } from '../../../room/membership/invites/roomLink.ts';
  import type { JoinFailure } from '../../pageState.svelte.ts';
  import AppShell from '../../base/shell/AppShell.svelte';
  import { FRONT_URL, NEW_ROOM_HASH, pageUrl } from '../../base/util/pageUrl.ts';

  interface Props {
    link: RoomLink;
    failure: JoinFailure;
  }

  const { link, failure }: Props = $props();

  const linkWithoutSid = $derived(link.sid === null ? null : removeSid(location.hash));
</script>

{#snippet joinAudience()}
  <a class="button primary" href={formatRoomLink(toAudienceLink(link))} data-testid="join-audience">
    Join the audience
  </a>
{/snippet}

<AppShell page="room">
  <section class="card stack">
    {#if failure.kind === 'unsupported'}
      <h1>This browser cannot run a server</h1>
      <p role="alert" data-testid="unsupported">
        It does not support
        {new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(failure.missingFeatures)}. Use
        a current Chrome, Edge, Firefox or Safari. A private window or a privacy setting can also
        turn these features off.
        {#if failure.missingFeatures.includes('IndexedDB')}
          On an iPhone, iPad or Mac, Lockdown Mode turns IndexedDB off, unless you exclude this site
          in Safari’s website settings.
        {/if}
      </p>
      {#if !failure.isNewRoom && failure.missingFeatures.every((name) => name === 'IndexedDB')}
        <p class="muted">
          The audience page shows the servers and the polls, and needs no IndexedDB.
        </p>
        <div class="row">{@render joinAudience()}</div>
      {/if}
      <p>
        <a href={pageUrl('inspect')}>Inspect</a>, which reads ZooKeeper’s files, needs fewer
        features.
      </p>
    {:else}
      <h1>This tab cannot join the room</h1>
      <p role="alert" data-testid="refused">{failure.reason}</p>
      {#if failure.isFull}
        <p class="muted">The audience page shows the servers and the polls, and needs no seat.</p>
      {/if}
      <div class="row">
        {#if failure.isFull}
          {@render joinAudience()}
        {:else if linkWithoutSid !== null}
          <a class="button primary" href={linkWithoutSid}>Take any free seat</a>
        {/if}
        <button
          class={{ primary: linkWithoutSid === null && !failure.isFull }}
          onclick={() => location.reload()}
          data-testid="try-again"
        >
          Try again
        </button>
        <a class="button" href={FRONT_URL + NEW_ROOM_HASH}>Open a new room</a>
      </div>
    {/if}
  </section>
</AppShell>

<style>
  section {
    gap: var(--space-4);
    width: min(34rem, 100% - var(--space-8));
    margin: 14vh auto var(--space-8);
    padding: var(--space-6);
  }

  h1 {
    font-size: var(--text-lg);
  }

  p {
    font-size: var(--text-prose);
    overflow-wrap: anywhere;
  }
</style>
