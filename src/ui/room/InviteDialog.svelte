<!--
  The room's link to copy, and as a QR code for phones. If the page may not use the clipboard, the link is selected.
  Who controls the room also chooses what the link allows, and whether newcomers are let in.
-->
<script lang="ts">
  import { onMount } from 'svelte';
  import { renderSVG } from 'uqr';
  import type { ControlAdmin } from '../../room/membership/admin.ts';
  import {
    toObserverLink,
    toAudienceLink,
    invitationUrl,
    withoutControl,
  } from '../../room/membership/invitations.ts';
  import Door from './Door.svelte';

  interface Props {
    url: string;
    /** Null if this tab does not control the room. */
    control?: Promise<ControlAdmin> | null;
    /** Called when somebody wants the link for a hall of phones. */
    onhall?: () => void;
    onclose: () => void;
  }

  const { url, control = null, onhall = () => {}, onclose }: Props = $props();

  /** Addresses that lead to this machine only from itself. */
  const LOOPBACK = /^(localhost|.+\.localhost|127(\.\d+){3}|\[::1\])$/;

  let dialog: HTMLDialogElement;
  let field: HTMLInputElement;
  /** The result of copying. */
  let outcome = $state('');
  let isForObservers = $state(false);
  let keepsControl = $state(false);
  let isForHall = $state(false);

  const link = $derived.by(() => {
    if (isForHall) return invitationUrl(url, toAudienceLink);
    if (isForObservers) return invitationUrl(url, toObserverLink);
    return keepsControl ? invitationUrl(url, withoutControl) : url;
  });
  const isForOthers = $derived(!LOOPBACK.test(new URL(url).hostname));

  onMount(() => dialog.showModal());

  async function copy(): Promise<void> {
    field.select();
    if (!('clipboard' in navigator)) {
      outcome = 'Selected. Press Ctrl+C (on a Mac: Cmd+C) to copy it.';
      return;
    }
    try {
      await navigator.clipboard.writeText(link);
      outcome = 'Copied.';
    } catch (error) {
      outcome = `The browser did not allow copying (${String(error)}). The link is selected: press Ctrl+C.`;
    }
  }
</script>

<dialog bind:this={dialog} class:scannable={isForOthers} aria-labelledby="share-title" {onclose}>
  <div class="words">
    <h2 id="share-title">
      Open this link in another tab{isForOthers ? ' or on another machine' : ''}
    </h2>
    <p class="muted">
      {isForHall
        ? 'Phones that open it are no servers: they read from the tabs of this room.'
        : 'Each tab that opens it becomes a server of this room.'} The part after the # is never sent
      to a server. Anyone with the link can join.
    </p>
    <div class="row link">
      <input
        bind:this={field}
        readonly
        value={link}
        aria-label="Room link"
        data-testid="room-link"
        onfocus={() => field.select()}
      />
      <button class="primary" onclick={copy}>Copy</button>
    </div>
    <label class="row watches">
      <input
        type="checkbox"
        bind:checked={isForObservers}
        disabled={isForHall}
        onchange={() => (outcome = '')}
        data-testid="invite-observers"
      />
      For an audience: tabs opened with this link have no vote, so a phone that falls asleep stops nothing.
    </label>
    <label class="row watches">
      <input
        type="checkbox"
        bind:checked={isForHall}
        onchange={() => {
          outcome = '';
          if (isForHall) onhall();
        }}
        data-testid="invite-hall"
      />
      For a hall of phones: a small page to watch and to answer your questions on. Hundreds can open it.
    </label>
    {#if control !== null}
      <label class="row watches">
        <input
          type="checkbox"
          bind:checked={keepsControl}
          disabled={isForObservers || isForHall}
          onchange={() => (outcome = '')}
          data-testid="invite-without-control"
        />
        Keep control: tabs opened with this link vote, but cannot break, restore or delete anything.
      </label>
      {#await control then loaded}<Door control={loaded} />{/await}
    {/if}
    <p role="status" class="muted">{outcome}</p>
  </div>
  {#if isForOthers}
    <div class="picture" role="img" aria-label="QR code of the room link">
      <!-- eslint-disable-next-line svelte/no-at-html-tags -- the QR library's own SVG of our own link -->
      {@html renderSVG(link, { border: 2 })}
    </div>
  {:else}
    <p>
      <strong>This link works only on this machine.</strong> For phones and other machines, start
      Tabkeeper with <code>npm start -- --host</code>, open the network address that it prints, and
      invite from there.
    </p>
  {/if}
  <form method="dialog"><button>Close</button></form>
</dialog>

<style>
  .words {
    display: grid;
    gap: var(--space-3);
  }

  /* Keeps the command on one line, since a break after a hyphen would change how it reads. */
  code {
    white-space: nowrap;
  }

  .link {
    flex-wrap: nowrap;
    margin-top: var(--space-4);
  }

  .watches {
    flex-wrap: nowrap;
    align-items: start;
    margin-top: var(--space-3);
  }

  .picture {
    width: 100%;
    margin: 0 auto;
    aspect-ratio: 1;
    overflow: hidden;
    border-radius: var(--radius);
    background: #fff;
  }

  /* Beside the text the QR code gets the whole height, so that it can be scanned from the back row. */
  @media (min-aspect-ratio: 1) {
    .scannable {
      --code: min(100svh - 2em - 2 * var(--space-6) - 0.5rem, 50vw, 36rem);

      grid-template: 'words code' auto 'close code' 1fr / 1fr var(--code);
      gap: var(--space-3) var(--space-6);
      width: min(66rem, calc(100vw - 2rem));
    }

    .scannable .words {
      grid-area: words;
    }

    /* Stays visible while a long text scrolls. */
    .picture {
      position: sticky;
      top: 0;
      grid-area: code;
      align-self: start;
    }

    .scannable form {
      grid-area: close;
      align-self: end;
    }
  }

  form {
    text-align: end;
  }
</style>
