<!-- Explains how to invite others when this page cannot share the room. -->
<script lang="ts">
  import { docsUrl } from '../../base/util/pageUrl.ts';

  const { hasRoomServer }: { hasRoomServer: boolean } = $props();
</script>

{#if hasRoomServer}
  <p class="muted small">
    To invite others, run <code translate="no">npm start -- --host</code> and open the network
    address that it prints. Through Docker, a dev container or SSH, start the room server with
    <code translate="no">--public-url</code> and
    <a href={docsUrl('hosting#containers-wsl-and-ssh')} target="_blank">
      an address that guests can reach
    </a>.
  </p>
{:else}
  <p class="muted small">Other browsers and phones need a room server to find this tab.</p>
{/if}

<style>
  /* A line break after a hyphen would change how the command reads. */
  code {
    white-space: nowrap;
  }
</style>
