<!-- The QR code of an invite link. A click makes it fill the window, so that the back row can scan it. -->
<script lang="ts">
  import QrImage from '../../base/design/QrImage.svelte';

  interface Props {
    text: string;
  }

  const { text }: Props = $props();

  let isEnlarged = $state(false);
</script>

<button
  class={{ isEnlarged }}
  aria-expanded={isEnlarged}
  onclick={() => (isEnlarged = !isEnlarged)}
>
  <span class="code"><QrImage {text} label="QR code of the link" /></span>
  <span class="muted small">{isEnlarged ? 'Click to go back' : 'Click to enlarge'}</span>
</button>

<style>
  button {
    flex-direction: column;
    gap: 0;
    padding: 0;
    border: 0;
    box-shadow: none;
    font-weight: inherit;
    cursor: zoom-in;
  }

  button:not(.isEnlarged) {
    background: none;
  }

  .code {
    display: grid;
    width: var(--code-size);
    aspect-ratio: 1;
    overflow: hidden;
    border-radius: var(--radius);
  }

  .isEnlarged {
    position: fixed;
    inset: 0;
    z-index: 1;
    width: 100%;
    height: 100%;
    border-radius: 0;
    outline: none;
    cursor: zoom-out;
  }

  /* The dialog's containment would confine the code to the dialog. */
  :global([role='dialog']):has(.isEnlarged) {
    contain: none !important;
  }

  .isEnlarged .code {
    width: min(100vw - 2rem, 100dvh - 3.5rem);
  }
</style>
