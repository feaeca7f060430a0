<!-- The button that makes the room server run a tunnel, and what that exposes. -->
<script lang="ts">
  import { docsUrl } from '../../base/util/pageUrl.ts';
  import Offer from './Offer.svelte';

  interface Props {
    hasFailed: boolean;
    onstart: () => void;
  }

  const { hasFailed, onstart }: Props = $props();
</script>

<Offer action={hasFailed ? 'Try again' : 'Share on the internet'} onclick={onstart}>
  Runs your <a href={docsUrl('sharing#on-a-call')} target="_blank">cloudflared</a>. Anybody with the
  address reaches this room server through Cloudflare.
</Offer>
