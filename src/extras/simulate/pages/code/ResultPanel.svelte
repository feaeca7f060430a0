<!-- The exercise's task, the progress of a search, or the result of the latest run, with the actions that fit it. -->
<script lang="ts">
  import ArrowRight from '@lucide/svelte/icons/arrow-right';
  import Check from '@lucide/svelte/icons/check';
  import X from '@lucide/svelte/icons/x';
  import { formatCount } from '../../../../core/base/formatCount.ts';
  import { EXERCISES } from '../../exercises/exercises.ts';
  import Popover from '../../../../ui/base/design/Popover.svelte';
  import { exerciseFragment } from '../../../../ui/base/util/codeLinks.ts';
  import { pageSize } from '../../../../ui/base/util/pageSize.svelte.ts';
  import { docsUrl } from '../../../../ui/base/util/pageUrl.ts';
  import AccountList from './AccountList.svelte';
  import type { CodeSession } from './codeSession.svelte.ts';
  import InlineCode from './InlineCode.svelte';
  import type { Failure, Job } from './sandbox/messages.ts';

  interface Props {
    session: CodeSession;
    onstart: (mode: Job['mode']) => void;
    onshowline: (line: number) => void;
    onopen: (dialog: 'solution' | 'vitest') => void;
  }

  const { session, onstart, onshowline, onopen }: Props = $props();

  const PHASES = {
    noFaults: 'First without faults.',
    singleFaults: 'One fault at a time, at every request.',
    schedules: 'Several faults at once.',
    shrinking: 'Found a failure. Removing the faults that it does not need.',
  };

  const { exercise, state: run, isStale } = $derived(session);
  const next = $derived(EXERCISES[EXERCISES.indexOf(exercise) + 1]);
  const hasSurvived = $derived(
    run.type === 'result' && run.failure === null && run.job.mode === 'search' && !isStale,
  );

  const format = (count: number): string => count.toLocaleString('en');

  function describeFailure({ run: number, faultCount }: Failure, { options }: Job): string {
    if (faultCount === 0) return 'It fails without any fault.';
    const found = `Found in run ${format(number)} of ${format(options.runs ?? number)}.`;
    return `${found} ${faultCount === 1 ? 'One fault is enough.' : `It takes ${faultCount} faults.`}`;
  }

  function searchAgain(): void {
    session.seed = (session.seed + 1) % 2 ** 32;
    onstart('search');
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex (the keyboard must be able to scroll it) -->
<section class="body" aria-label="Result" tabindex="0" data-testid="result" data-state={run.type}>
  <div role="status">
    {#if run.type === 'running'}
      <h2>{run.job.mode === 'run' ? 'Running…' : 'Trying to break it…'}</h2>
    {:else if run.type === 'problem'}
      <h2 class="error"><X />{run.title}</h2>
      <p>
        <InlineCode text={run.detail} />
        {#if run.line !== null && !isStale}
          {const line = $derived(run.line)}
          <button class="link" onclick={() => onshowline(line)}>Line {line}</button>
        {/if}
      </p>
    {:else if run.type !== 'result'}
      <p class="small muted">
        {#if run.type === 'cancelled'}
          Cancelled after {formatCount(run.runCount, 'run')}.
        {:else}
          Press <strong>Try to break it</strong> to search for a fault that this code cannot handle.
        {/if}
      </p>
    {:else if run.failure !== null}
      <h2 class="error">
        <X /><span><InlineCode text={run.failure.message} /></span>
      </h2>
      <p class="small muted">
        {isStale ? 'The code has changed since this run.' : describeFailure(run.failure, run.job)}
      </p>
    {:else}
      <h2 class="passed"><Check />No failure in {formatCount(run.runCount, 'run')}</h2>
      <p class="muted">
        {#if isStale}
          The code has changed since then.
        {:else if run.job.mode === 'run'}
          This run had no faults. Now try to break it.
        {:else}
          The search injected {formatCount(run.faultCount, 'fault')}, with seed
          {run.job.options.seed}. That is evidence, not proof.
        {/if}
      </p>
    {/if}
  </div>
  {#if run.type === 'running' && run.job.mode === 'search'}
    {const count = $derived(run.progress?.run ?? 0)}
    <progress max={session.options.runs} value={count} aria-label="Runs"></progress>
    <p class="small muted" data-testid="search-progress">
      {format(count)} of {formatCount(session.options.runs, 'run')}.
      {PHASES[run.progress?.phase ?? 'noFaults']}
    </p>
  {:else if run.type === 'result' && run.failure !== null}
    <AccountList replay={run.replay} onshowline={isStale ? null : onshowline} />
  {/if}
</section>

<div class="actions row">
  {#if run.type === 'running' && pageSize.isNarrow}
    <button onclick={() => session.cancel()}>Cancel</button>
  {/if}
  {#if hasSurvived}
    {#if next !== undefined}
      <a class="button" href={exerciseFragment(next.id)}>Next exercise<ArrowRight /></a>
    {/if}
    <button onclick={searchAgain} data-testid="next-seed">Try another seed</button>
  {:else if exercise.hint !== null}
    <Popover label="Hint" side="top" align="start" testid="hint">
      {#snippet trigger(props)}<button {...props} data-testid="show-hint">Hint</button>{/snippet}
      <p><InlineCode text={exercise.hint} /></p>
    </Popover>
  {/if}
  {#if exercise.solution === null}
    <a class="button" href={docsUrl('simulate')} target="_blank">How to write a program</a>
  {:else}
    <button onclick={() => onopen('solution')} data-testid="show-solution">Solution</button>
  {/if}
  {#if run.type === 'result' && !isStale}
    <button onclick={() => onopen('vitest')} data-testid="copy-test">Copy as a Vitest test</button>
  {/if}
</div>

<style>
  .body {
    position: relative;
    flex: 0 1 auto;
    min-height: 0;
    padding: var(--space-3) 1.125rem 0;
    overflow: auto;
    /*
     * Draws a shadow at the bottom while there is more to read. The first layer scrolls with the content, and covers
     * the shadow at the end.
     */
    background:
      linear-gradient(transparent, var(--surface) 40%) bottom / 100% 1.5rem no-repeat local,
      linear-gradient(transparent, var(--border)) bottom / 100% 0.75rem no-repeat;
    outline-offset: -2px;
    overflow-wrap: anywhere;
  }

  h2 {
    display: flex;
    gap: var(--space-2);
    margin-bottom: 0.125rem;
    font-size: 1rem;
    line-height: 1.35;
  }

  h2 > :global(svg) {
    height: 1lh;
  }

  .passed {
    color: var(--follower);
  }

  progress {
    display: block;
    width: 100%;
    height: 0.375rem;
    margin: var(--space-2) 0;
    overflow: hidden;
    border: 0;
    border-radius: 0.1875rem;
    background: var(--border);
    appearance: none;
  }

  progress::-webkit-progress-bar {
    background: none;
  }

  progress::-webkit-progress-value {
    background: var(--accent);
  }

  progress::-moz-progress-bar {
    background: var(--accent);
  }

  .actions {
    flex: none;
    padding: 0.625rem 1.125rem var(--space-3);
  }
</style>
