<!-- The button that makes the room server run a tunnel, what that exposes, and why the last tunnel failed. -->
<script lang="ts">
  import type { TunnelStatus } from '../../../room/membership/signalling/sharingMessages.ts';
  import { docsUrl } from '../../base/util/pageUrl.ts';

  interface Props {
    tunnel: TunnelStatus | undefined;
    /** Below a QR code. */
    isCompact: boolean;
    onstart: () => void;
  }

  const { tunnel, isCompact, onstart }: Props = $props();
  const uid = $props.id();
</script>

{#if tunnel?.state === 'failed'}
  <p class="error" role="alert">{tunnel.problem}</p>
  {#if tunnel.installCommand !== undefined}
    <code translate="no" data-testid="install-command">{tunnel.installCommand}</code>
  {/if}
{/if}
<button class={{ link: isCompact }} aria-describedby={uid} onclick={onstart}>
  {tunnel?.state === 'failed' ? 'Try again' : 'Share on the internet'}
</button>
<p id={uid} class="muted">
  Runs your <a href={docsUrl('sharing#on-a-call')} target="_blank">cloudflared</a>. Anybody with the
  address reaches this room server through Cloudflare.
</p>

<style>
  code {
    padding: var(--space-2);
    border-radius: var(--radius-lg);
    background: var(--surface);
    text-align: start;
    text-wrap: wrap;
    user-select: all;
  }
</style>
