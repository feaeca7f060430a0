<!-- A QR code. It is an image because Dark Reader and forced colours repaint an inline SVG, which then cannot be scanned. -->
<script lang="ts">
  import { renderSVG } from 'uqr';

  const { text, label }: { text: string; label: string } = $props();
</script>

<img src="data:image/svg+xml,{encodeURIComponent(renderSVG(text, { border: 2 }))}" alt={label} />

<style>
  img {
    display: block;
    width: 100%;
    aspect-ratio: 1;
    color-scheme: only light;
  }
</style>
