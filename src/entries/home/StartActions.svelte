<!-- The front page's two actions, and the kind of room to open. -->
<script lang="ts">
  import type { VoterCount } from '../../room/membership/invites/roomLink.ts';
  import ErrorText from '../../ui/base/design/ErrorText.svelte';
  import { learnUrl } from '../../ui/base/util/learnLinks.ts';

  interface Props {
    onintent: () => void;
    /** Null if this page cannot open rooms. */
    onopen: ((servers: VoterCount, readOnlyMode: boolean) => Promise<void>) | null;
  }

  const { onintent, onopen }: Props = $props();

  const SIZES = [
    { count: 1, label: '1 server', note: 'No elections and no failover' },
    { count: 3, label: '3 servers', note: 'Survives 1 closed tab' },
    { count: 5, label: '5 servers', note: 'Survives 2 closed tabs' },
    { count: 7, label: '7 servers', note: 'Survives 3 closed tabs' },
    {
      count: 3,
      label: '3 servers, read-only mode',
      note: 'The last tab still answers reads',
      readOnlyMode: true,
    },
  ] as const;

  let size: (typeof SIZES)[number] = $state.raw(SIZES[1]);
  let hasLoadFailed = $state(false);
  let isOpening = $state(false);

  function open(): void {
    // On a slow network, a second press would open a second room in this page.
    if (isOpening) return;
    [isOpening, hasLoadFailed] = [true, false];
    onopen?.(size.count, 'readOnlyMode' in size).catch((error: unknown) => {
      [isOpening, hasLoadFailed] = [false, true];
      reportError(error);
    });
  }
</script>

<div class="stack">
  <div class="row">
    {#if onopen !== null}
      <button
        class="primary large"
        onclick={open}
        onpointerenter={onintent}
        onfocus={onintent}
        data-testid="open-room"
      >
        {isOpening ? 'Opening…' : 'Open a room'}
      </button>
    {/if}
    <a class={['button large', { primary: onopen === null }]} href={learnUrl('#start')}>
      Learn the basics in 10 minutes
    </a>
  </div>
  {#if onopen === null}
    <p class="muted small" data-testid="no-rooms">
      This offline file has everything except rooms, which need a web address.
    </p>
  {:else}
    <p class="row muted small">
      <select bind:value={size} aria-label="Room size">
        {#each SIZES as option (option.label)}<option value={option}>{option.label}</option>{/each}
      </select>
      <span>{size.note} · Nothing to install</span>
    </p>
  {/if}
  {#if hasLoadFailed}
    <ErrorText>The room failed to load. Reload the page to try again.</ErrorText>
  {/if}
</div>

<style>
  select {
    width: auto;
    field-sizing: content;
    min-height: 1.625rem;
    padding-left: var(--space-2);
    background-color: var(--bg);
  }
</style>
