<!-- Shown in place of a part of the page whose code failed to load. -->
<script lang="ts">
  import { watchHost } from '../util/hostState.svelte.ts';
  import ErrorText from './ErrorText.svelte';

  const host = watchHost();
</script>

<div class="padded">
  <ErrorText>
    This part of the page failed to load.
    {#if host.state === 'unreachable'}
      <!-- A reload would lose the page, and in a room its server. -->
      Do not reload until <span translate="no">{location.host}</span> answers: start Tabkeeper there again,
      or check your connection.
    {:else if host.state !== null}
      Reload the page to try again.
    {/if}
  </ErrorText>
</div>
