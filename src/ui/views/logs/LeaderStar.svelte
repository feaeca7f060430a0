<!-- The leader's icon, small enough for the logs. -->
<script lang="ts">
  import Star from '@lucide/svelte/icons/star';
</script>

<span role="img" aria-label="Leader" title="Leader"><Star /></span>

<style>
  span > :global(svg) {
    width: 0.625rem;
    height: 0.625rem;
    margin-inline: 0.125rem;
    color: var(--leader);
    fill: currentcolor;
    vertical-align: baseline;
  }
</style>
