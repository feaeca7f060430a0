<!-- The Learn page. -->
<script lang="ts">
  import AppShell from '../shell/AppShell.svelte';
  import { pageUrl } from '../util/pageUrl.ts';
  import LessonList from './LessonList.svelte';
</script>

<AppShell page="learn" heading="Learn ZooKeeper">
  <div class="padded"><LessonList labUrl={pageUrl('lab')} /></div>
</AppShell>
