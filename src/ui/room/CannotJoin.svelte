<!-- Why this tab is in no room, and what to do about it. -->
<script lang="ts">
  import { pageUrl } from '../util/pageUrl.ts';
  import type { Page } from '../pageState.svelte.ts';

  interface Props {
    page: Exclude<Page, { kind: 'joining' | 'room' }>;
  }

  const { page }: Props = $props();

  const KEEPS_NO_DATA =
    'This browser keeps no data for a page like this one, and a server needs it. Open the page in a tab of its own, and allow site data (cookies) for this address.';

  /** The room's link without `sid`; null if it had none. */
  const anySeat = location.hash.includes('&sid=') ? location.hash.replace(/&sid=\d*/, '') : null;
</script>

{#if page.kind === 'unsupported'}
  <h1>This browser cannot be a server</h1>
  <p role="alert" data-testid="unsupported">
    It has no {page.missing.join(' and no ')}. Chrome, Edge, Firefox and Safari have what a server
    needs since 2024; a private window or a setting may take it away.
  </p>
  <p>
    <a href={pageUrl('inspect')}>The inspector</a> needs less: it reads the files of a ZooKeeper in this
    browser.
  </p>
{:else}
  <h1>This tab cannot join</h1>
  <p role="alert" data-testid="refused">{page.kind === 'refused' ? page.reason : KEEPS_NO_DATA}</p>
  <p>
    <button class="primary" onclick={() => location.reload()} data-testid="try-again">
      Try again
    </button>
  </p>
  {#if anySeat !== null}
    <p><a href={anySeat}>Take any free seat of this room</a></p>
  {/if}
  <p><a href="./">Open a room of your own</a></p>
{/if}
