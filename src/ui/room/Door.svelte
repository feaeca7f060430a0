<!-- Closes the room to newcomers, or opens it again. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import type { ControlAdmin } from '../../room/membership/admin.ts';

  interface Props {
    control: ControlAdmin;
  }

  const { control }: Props = $props();

  let isClosed = $state(false);

  onMount(() => {
    isClosed = control.isDoorClosed;
  });

  async function turn(): Promise<void> {
    await control.setDoor(!isClosed);
    isClosed = control.isDoorClosed;
  }
</script>

<p class="row">
  <button onclick={() => void turn()} data-testid="door">
    {isClosed ? 'Let newcomers in' : 'Close the room to newcomers'}
  </button>
  <span class="muted" role="status">
    {isClosed
      ? 'Closed: only servers that were here before can come back.'
      : 'Open: everybody with a link can come in.'}
  </span>
</p>
