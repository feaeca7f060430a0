<!-- Shown while the browser refuses this tab new WebRTC connections. Says what helps. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { watchWebRtcRefusal } from '../../platform/browser/net/webRtcRefusal.ts';
  import ErrorText from '../design/ErrorText.svelte';

  let refusal: string | null = $state(null);

  onMount(() => watchWebRtcRefusal((now) => (refusal = now)));
</script>

{#if refusal !== null}
  <div class="note">
    <ErrorText testid="webrtc-refused">
      This browser opens no more WebRTC connections for this tab ({refusal}). If links are slow or
      missing, close the tab and open the room’s link again.
    </ErrorText>
  </div>
{/if}

<style>
  .note {
    margin-bottom: var(--space-2);
    font-size: var(--text-sm);
  }
</style>
