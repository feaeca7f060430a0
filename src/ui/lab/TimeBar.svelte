<!-- The timeline of a recording. -->
<script lang="ts">
  import type { ComponentProps } from 'svelte';
  import TimelineBar from '../timeline/TimelineBar.svelte';
  import type { TimeControls } from './timeControls.ts';

  interface Props extends Pick<
    ComponentProps<typeof TimelineBar>,
    'above' | 'speeds' | 'timeText'
  > {
    time: TimeControls;
    timeTitle?: string;
    startText?: string;
  }

  const { time, above, speeds, timeText }: Props = $props();
</script>

<TimelineBar cluster={time.cluster} {time} {above} {speeds} {timeText} />
