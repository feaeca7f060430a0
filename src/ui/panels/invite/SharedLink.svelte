<!-- The top of the Invite dialog once other devices can open the link: its QR code, and beside it the state and the role. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import QrCode from './QrCode.svelte';

  interface Props {
    title: string;
    link: string;
    /** Why the code appears only on request. Null shows it at once. */
    codeWarning: string | null;
    children: Snippet;
  }

  const { title, link, codeWarning, children }: Props = $props();

  /** The link whose QR code the user has asked for. */
  let revealedLink = $state('');
</script>

<div class="shared">
  {#if codeWarning === null || revealedLink === link}
    <QrCode text={link} />
  {:else}
    <div class="cover small">
      <p>{codeWarning}</p>
      <button onclick={() => (revealedLink = link)}>Show QR code</button>
    </div>
  {/if}
  <div class="stack">
    <h3>{title}</h3>
    {@render children()}
  </div>
</div>

<style>
  .shared {
    --code-size: min(13rem, 32dvh);

    display: flex;
    flex-wrap: wrap;
    gap: var(--space-3) var(--space-4);
    align-items: start;
    justify-content: center;
  }

  .stack {
    flex: 1 1 14rem;
    gap: var(--space-2);
  }

  .cover {
    display: grid;
    gap: var(--space-3);
    place-content: center;
    width: max(var(--code-size), 10rem);
    min-height: var(--code-size);
    padding: var(--space-3);
    border-radius: var(--radius);
    background: var(--surface-muted);
    text-align: center;
  }
</style>
