<!--
  The lab's way to its lessons and challenges: a button with the lists of them, the lesson that the page's address names, and
  lessons in files.
-->
<script lang="ts">
  import { onMount } from 'svelte';
  import { errorMessage } from '../../core/base/errors.ts';
  import { challengeIn } from './challenges/openChallenge.ts';
  import { fileText } from '../util/fileText.ts';
  import FileButton from '../design/FileButton.svelte';
  import { hasLesson, lessonIn, type OpenLesson } from './openLesson.ts';
  import ChallengeList from './challenges/ChallengeList.svelte';
  import LessonList from './LessonList.svelte';

  interface Props {
    onopen: (lesson: OpenLesson) => void;
  }

  const { onopen }: Props = $props();
  const id = $props.id();

  /** Many times the longest lesson. */
  const MAX_FILE_BYTES = 1024 * 1024;

  let list: HTMLDivElement;
  let isListed = $state(false);
  let problem: string | null = $state(null);

  async function open(reading: Promise<OpenLesson | null>): Promise<void> {
    problem = null;
    list.hidePopover();
    try {
      const lesson = await reading;
      if (lesson === null) problem = 'There is no such lesson here.';
      else onopen(lesson);
    } catch (error) {
      problem = errorMessage(error);
    }
  }

  function openAddress(): void {
    if (challengeIn(location.hash) !== null) list.hidePopover();
    if (hasLesson(location.hash)) void open(lessonIn(location.hash));
  }

  async function read(file: File): Promise<OpenLesson> {
    if (file.size > MAX_FILE_BYTES) throw new Error('This file is too long for a lesson.');
    return {
      id: null,
      text: await fileText(new Uint8Array(await file.arrayBuffer()), MAX_FILE_BYTES),
    };
  }

  export function openFile(file: File): void {
    void open(read(file));
  }

  onMount(openAddress);
</script>

<svelte:window onhashchange={openAddress} />

<button popovertarget={id} data-testid="lessons-button">Lessons</button>
{#if problem !== null}<p class="problem" role="alert" data-testid="no-lesson">{problem}</p>{/if}
<div
  {id}
  bind:this={list}
  popover
  class="card"
  aria-label="Lessons"
  ontoggle={({ newState }) => (isListed = newState === 'open')}
>
  {#if isListed}
    <h2>Lessons</h2>
    <LessonList labUrl="" />
    <h2>Challenges</h2>
    <ChallengeList labUrl="" />
  {/if}
  <p class="row own">
    <FileButton
      label="Open your own lesson …"
      accept=".txt"
      testid="own-lesson"
      onchoose={([file]) => file && openFile(file)}
    />
    <span class="muted">or drop its file on the lab</span>
  </p>
</div>

<style>
  [popover] {
    width: min(34rem, 92vw);
    margin: auto;
    color: inherit;
  }

  h2:not(:first-child) {
    margin-top: var(--space-4);
  }

  .own {
    margin-top: var(--space-3);
  }
</style>
