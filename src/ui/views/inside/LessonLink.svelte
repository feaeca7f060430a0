<!--
  Links to a lesson of the chapter "Inside ZAB". The link opens a new tab, because leaving a room
  would stop this tab's server.
-->
<script lang="ts">
  import { learnUrl, lessonFragment } from '../../base/util/learnLinks.ts';
  import { INSIDE_LESSONS, type InsideLesson } from './insideLessons.ts';

  const { id }: { id: InsideLesson } = $props();
</script>

<a href={learnUrl(lessonFragment(id))} target="_blank" rel="noopener">{INSIDE_LESSONS[id]}</a>
