<!-- Shown in place of a part of the page whose code failed to load, while the loader keeps trying. -->
<script lang="ts">
  import { watchHost } from '../util/hostState.svelte.ts';
  import ErrorText from './ErrorText.svelte';

  const host = watchHost();
</script>

<div class="padded">
  <ErrorText>
    This part of the page failed to load.
    {#if host.state === 'unreachable'}
      <!--
        Offer no reload here. With the host down, a reload would lose the page, and in a room also
        its server.
      -->
      Do not reload until <span translate="no">{location.host}</span> answers: start Tabkeeper there
      again, or check your connection.
    {:else if host.state !== null}
      <!-- Some browsers remember a failed import until the page is reloaded. -->
      If it does not appear in a few seconds, reload the page.
      <button class="small" onclick={() => location.reload()} data-destructive>Reload</button>
    {/if}
  </ErrorText>
</div>
