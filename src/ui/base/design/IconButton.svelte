<!-- A button that shows only an icon. -->
<script lang="ts">
  import type { HTMLButtonAttributes } from 'svelte/elements';
  import type { Icon } from './icon.ts';

  interface Props extends HTMLButtonAttributes {
    icon: Icon;
    label: string;
  }

  const { icon: Glyph, label, class: variant = 'ghost', ...rest }: Props = $props();
</script>

<button type="button" class={['square', variant]} aria-label={label} title={label} {...rest}>
  <Glyph />
</button>
