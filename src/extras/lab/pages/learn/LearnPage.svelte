<!-- The Learn page. Its fragment selects the course overview, a lesson or a challenge. -->
<script lang="ts">
  import { errorMessage } from '../../../../core/base/errors.ts';
  import { parseLesson } from '../../lessons/lessonText.ts';
  import { decompressFromLink } from '../../packedText.ts';
  import ChallengePage from './challenges/ChallengePage.svelte';
  import { CHAPTERS, findLesson } from './course.ts';
  import CourseOverview from './CourseOverview.svelte';
  import LessonPage from './lesson/LessonPage.svelte';
  import { openLessonFile } from '../lab/lessonFile.ts';
  import { lessonFragment, parseLearnRoute } from '../../../../ui/base/util/learnLinks.ts';

  let route = $state.raw(parseLearnRoute(location.hash));
  let fileError: string | null = $state(null);
  const isEmbedded = /[#&]embed\b/.test(location.hash);

  function onhashchange(): void {
    fileError = null;
    route = parseLearnRoute(location.hash);
    scrollTo(0, 0);
  }

  function openFile(file: File | undefined): void {
    if (file === undefined) return;
    openLessonFile(file).catch((error: unknown) => (fileError = errorMessage(error)));
  }

  function ondrop(event: DragEvent): void {
    event.preventDefault();
    openFile(event.dataTransfer?.files[0]);
  }
</script>

<svelte:window {onhashchange} ondragover={(event) => event.preventDefault()} {ondrop} />

{#snippet overview(error: string | null)}<CourseOverview {error} onfile={openFile} />{/snippet}

{#snippet builtInLesson(id: string, stepIndex: number)}
  {const entry = $derived(findLesson(id))}
  {#if entry === null}
    {@render overview(`There is no lesson “${id}”. Choose one below.`)}
  {:else}
    <LessonPage
      lesson={entry.lesson}
      {entry}
      fragment={lessonFragment(id)}
      {stepIndex}
      {isEmbedded}
    />
  {/if}
{/snippet}

{#key route}
  {#if fileError !== null || route.kind === 'overview'}
    {@render overview(fileError)}
  {:else if route.kind === 'lesson'}
    {@render builtInLesson(route.id, route.stepIndex)}
  {:else if route.kind === 'ownLesson'}
    {const { encodedText, stepIndex } = $derived(route)}
    {#await decompressFromLink(encodedText).then(parseLesson) then lesson}
      <LessonPage
        {lesson}
        entry={null}
        fragment="#lesson-text={encodedText}"
        {stepIndex}
        {isEmbedded}
      />
    {:catch error}
      {@render overview(errorMessage(error))}
    {/await}
  {:else if route.kind === 'challenge'}
    {const { id, encodedRun } = $derived(route)}
    {const chapter = $derived(
      CHAPTERS.find(({ challenges }) => challenges.some((each) => each.id === id)),
    )}
    {const challenge = $derived(chapter?.challenges.find((each) => each.id === id))}
    {#if chapter === undefined || challenge === undefined}
      {@render overview(`There is no challenge “${id}”. Choose one below.`)}
    {:else}
      <ChallengePage {challenge} {chapter} {encodedRun} {isEmbedded} />
    {/if}
  {:else}
    {@render builtInLesson(CHAPTERS[0]?.lessons[0]?.id ?? '', 0)}
  {/if}
{/key}
