<!-- The number of a room's viewers, in a corner of the diagram. They run no server, so they have no cards. -->
<script lang="ts">
  import { counted } from '../../../events/narration/index.ts';
  import { type Box, boxStyle } from './geometry.ts';

  const { count, box }: { count: number; box: Box } = $props();
</script>

<li
  style={boxStyle(box)}
  title="A viewer reads the data as a client. It runs no server, and does not count towards the quorum."
  data-testid="watchers"
>
  <span class="tag">{counted(count, 'viewer')}</span>
</li>

<style>
  li {
    position: absolute;
    display: grid;
    place-items: center;
    white-space: nowrap;
  }
</style>
