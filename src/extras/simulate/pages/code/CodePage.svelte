<!-- The Code page. The fragment selects an exercise, or holds code that someone has shared. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { errorMessage } from '../../../../core/base/errors.ts';
  import { type Exercise, EXERCISES } from '../../exercises/exercises.ts';
  import CopyDialog from '../../../../ui/base/design/CopyDialog.svelte';
  import Notice from '../../../../ui/base/design/Notice.svelte';
  import AppShell from '../../../../ui/base/shell/AppShell.svelte';
  import {
    exerciseFragment,
    isCodeFragment,
    parseCodeRoute,
  } from '../../../../ui/base/util/codeLinks.ts';
  import { IS_ONE_FILE } from '../../../../ui/base/util/pageUrl.ts';
  import { CodeSession, type SharedSource } from './codeSession.svelte.ts';
  import CodeWorkspace from './CodeWorkspace.svelte';
  import {
    loadLastExercise,
    markRunning,
    openDraft,
    saveLastExercise,
    takeCrashMark,
  } from './drafts.ts';
  import { loadIdleReplay } from './replay/idleReplay.ts';
  import type { Replay } from './replay/replay.svelte.ts';
  import { MAX_CODE_LENGTH } from './sandbox/limits.ts';
  import { runInSandbox } from './sandbox/runInSandbox.ts';
  import { formatShareFragment, readSharedCode } from './shareLink.ts';

  const CRASHED =
    'This tab crashed during the last run, most likely because the code used too much memory. Your draft was kept.';

  let session: CodeSession | null = $state.raw(null);
  let idleReplay: Replay | null | undefined = $state.raw();
  let error: string | null = $state(null);
  let shareUrl: string | null = $state(null);

  const findExercise = (id: string | null): Exercise | undefined =>
    EXERCISES.find((exercise) => exercise.id === id);

  function open(exercise: Exercise | undefined, shared: SharedSource | null = null): void {
    const shown = exercise ?? findExercise(loadLastExercise()) ?? EXERCISES[0];
    if (shown === undefined) return;
    session?.cancel();
    session = new CodeSession(shown, shared, runInSandbox);
    if (shared === null) saveLastExercise(shown.id);
  }

  function requireExercise(id: string): Exercise {
    const exercise = findExercise(id);
    if (exercise === undefined) throw new Error(`There is no exercise named “${id}”.`);
    return exercise;
  }

  async function follow(): Promise<void> {
    const { hash } = location;
    // The offline file holds all pages, so this fragment may belong to another page that is about to be shown.
    if (IS_ONE_FILE && !isCodeFragment(hash)) return;
    const route = parseCodeRoute(hash);
    error = null;
    try {
      if (route.kind === 'shared') {
        const { exerciseId, code, seed } = await readSharedCode(route.encoded);
        if (location.hash !== hash) return;
        open(requireExercise(exerciseId), { link: route.encoded, code, seed });
      } else open(route.kind === 'last' ? undefined : requireExercise(route.id));
    } catch (cause) {
      open(undefined);
      error = errorMessage(cause);
    }
  }

  async function share({ exercise, code, seed }: CodeSession): Promise<void> {
    if (code.length > MAX_CODE_LENGTH) {
      error = `A link can hold up to ${MAX_CODE_LENGTH.toLocaleString('en')} characters of code.`;
      return;
    }
    const fragment = await formatShareFragment({ exerciseId: exercise.id, code, seed });
    shareUrl = new URL(fragment, location.href).href;
  }

  function adopt({ exercise, code }: CodeSession): void {
    if (openDraft(exercise.id).replace(null, code)) location.hash = exerciseFragment(exercise.id);
    else error = 'The browser refused to store the draft.';
  }

  function leave(): void {
    session?.cancel();
    markRunning(false);
  }

  $effect(() => session?.followOtherTabs());

  onMount(() => {
    void follow();
    if (takeCrashMark()) error = CRASHED;
    void loadIdleReplay().then((replay) => (idleReplay = replay));
  });
</script>

<svelte:window onhashchange={follow} onpagehide={leave} />
<svelte:head>
  <title>{session?.exercise.title ?? 'Code'} · Tabkeeper</title>
</svelte:head>

<AppShell page="code" heading="Code" fillsWindow>
  {#snippet actions()}
    <button onclick={() => session && share(session)} data-testid="share-code">Share</button>
  {/snippet}
  {#if session !== null}
    {const current = $derived(session)}
    {#key session}
      <CodeWorkspace {session} {idleReplay}>
        {#snippet notices()}
          {#if error !== null}
            <Notice tone="danger" ondismiss={() => (error = null)} data-testid="code-error">
              {error}
            </Notice>
          {/if}
          {#if current.shared !== null}
            {const hasDraft = $derived(openDraft(current.exercise.id).read() !== null)}
            <Notice data-testid="shared-code">
              This code is from a link. It runs only when you start it.
              {#snippet actions()}
                <button
                  class="small"
                  onclick={() => adopt(current)}
                  data-testid="adopt-code"
                  data-destructive
                >
                  {hasDraft ? 'Replace my draft' : 'Save as my draft'}
                </button>
                {#if hasDraft}
                  <a class="button small" href={exerciseFragment(current.exercise.id)}>
                    Open my draft
                  </a>
                {/if}
              {/snippet}
            </Notice>
          {/if}
          {#if !current.isSaved}
            <Notice tone="danger">
              The browser refused to store this draft. Copy it before you leave the page.
            </Notice>
          {/if}
        {/snippet}
      </CodeWorkspace>
    {/key}
  {/if}
</AppShell>

{#if shareUrl !== null}
  <CopyDialog
    title="Share this code"
    text={shareUrl}
    testid="code-link"
    onclose={() => (shareUrl = null)}
  >
    <p class="muted">
      The link contains the code and the seed, so whoever opens it gets the same result.
    </p>
  </CopyDialog>
{/if}
