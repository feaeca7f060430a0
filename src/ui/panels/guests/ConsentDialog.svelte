<!-- Asks whether pages of another origin may be clients of this tab's server. Closing the dialog means no. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import Dialog from '../../base/design/Dialog.svelte';

  interface Props {
    origin: string;
    onanswer: (isAllowed: boolean) => void;
  }

  const { origin, onanswer }: Props = $props();

  /** "Allow" is disabled at first, because the dialog may appear just as the user clicks on something else. */
  const CLICK_DELAY_MS = 500;

  let isTooEarly = $state(true);

  onMount(() => {
    const timer = setTimeout(() => (isTooEarly = false), CLICK_DELAY_MS);
    return () => clearTimeout(timer);
  });
</script>

<Dialog
  title="Let another site use this room’s data?"
  isSticky
  testid="guest-question"
  onclose={() => onanswer(false)}
>
  <p>
    A page on <strong class="mono" translate="no">{origin}</strong> wants to connect to this tab’s
    server. It could read, write and delete every znode that the ACLs allow. It does not get the
    room’s link.
  </p>
  <p class="muted">Your answer applies to this tab, until you close it.</p>
  {#snippet footer()}
    <!-- This button comes first, so that it gets the focus. -->
    <button onclick={() => onanswer(false)} data-testid="guest-refuse">Don’t allow</button>
    <button disabled={isTooEarly} onclick={() => onanswer(true)} data-testid="guest-allow">
      Allow
    </button>
  {/snippet}
</Dialog>

<style>
  strong {
    overflow-wrap: anywhere;
  }
</style>
