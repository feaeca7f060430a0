<!--
  Plays a room's saved past for a reader who was not there. The player opens at the end, so that all
  events are listed, and says what the recording lacks.
-->
<script lang="ts">
  import Popover from '../../base/design/Popover.svelte';
  import { dateAndTime } from '../../base/util/timeText.ts';
  import { listOmissions } from './omissions.ts';
  import { ClusterState } from '../../state/clusterState.svelte.ts';
  import { groupEvents } from '../../../events/narration/index.ts';
  import type { SavedRoom } from './openRecording.ts';
  import Player from './Player.svelte';
  import { summarizeRoom } from './roomSummary.ts';

  const { room }: { room: SavedRoom } = $props();

  // svelte-ignore state_referenced_locally (the file has one recording)
  const { title, timeline, hasValues, savedWallMs, captions } = room;
  const { fromMs, toMs } = timeline.span ?? { fromMs: 0, toMs: 0 };
  const end = (): number => toMs;
  const cluster = new ClusterState(timeline.self, timeline.membership, end, end);
  cluster.timeline = timeline;
  cluster.playhead.slowdown = 1;
  for (const count of timeline.missed.values()) cluster.missedCount += count;

  const summary = summarizeRoom(groupEvents(timeline, Infinity, cluster), toMs - fromMs);
  const message = $derived.by(() => {
    const { atMs } = cluster.playhead;
    if (atMs === toMs) return summary;
    return captions.findLast((caption) => caption.fromMs <= atMs && atMs < caption.untilMs);
  });
</script>

<Player {cluster} {title} startMs={fromMs} endMs={toMs} openingMs={toMs} hasLogs {message}>
  <Popover label="About this recording" align="end" testid="about-recording">
    {#snippet trigger(props)}<button class="link" {...props}>About</button>{/snippet}
    <p>
      Saved from Tabkeeper at {dateAndTime(savedWallMs)}. Each ZooKeeper server ran in a browser
      tab, and these are the events that they reported.
    </p>
    <p>{listOmissions(timeline, hasValues).join(' ')}</p>
    <p class="muted small">The licence notices are at the end of this file’s source.</p>
  </Popover>
</Player>
