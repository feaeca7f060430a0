<!-- The QR code of a link that other devices can open, or a cover of the same size. -->
<script lang="ts">
  import QrCode from './QrCode.svelte';

  interface Props {
    link: string;
    /** Why the QR code appears only on request. If null, the code is shown immediately. */
    codeWarning: string | null;
  }

  const { link, codeWarning }: Props = $props();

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
</div>

<style>
  .shared {
    --code-size: min(13rem, 32dvh);

    display: grid;
    height: calc(max(var(--code-size), 8rem) + 1.25rem);
  }

  @media (width < 31rem) {
    .shared {
      --code-size: min(13rem, 25dvh);
    }
  }

  .cover {
    display: grid;
    gap: var(--space-3);
    place-content: center;
    padding: var(--space-3);
    border-radius: var(--radius);
    background: var(--surface-muted);
    text-align: center;
  }
</style>
