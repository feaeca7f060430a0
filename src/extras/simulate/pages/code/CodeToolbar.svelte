<!-- The menu of exercises, and the buttons that run the code. -->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import Circle from '@lucide/svelte/icons/circle';
  import CircleCheck from '@lucide/svelte/icons/circle-check';
  import FileCode from '@lucide/svelte/icons/file-code';
  import History from '@lucide/svelte/icons/history';
  import Play from '@lucide/svelte/icons/play';
  import RotateCcw from '@lucide/svelte/icons/rotate-ccw';
  import Square from '@lucide/svelte/icons/square';
  import Zap from '@lucide/svelte/icons/zap';
  import { type Exercise, EXERCISES } from '../../exercises/exercises.ts';
  import Menu from '../../../../ui/base/design/Menu.svelte';
  import type { MenuItem } from '../../../../ui/base/design/menuItems.ts';
  import { progress } from '../../../lab/pages/learn/progress.svelte.ts';
  import { exerciseFragment } from '../../../../ui/base/util/codeLinks.ts';
  import { formatCount } from '../../../../core/base/formatCount.ts';
  import { dateAndTime } from '../../../../ui/base/util/timeText.ts';
  import type { CodeSession } from './codeSession.svelte.ts';
  import type { Job } from './sandbox/messages.ts';

  interface Props {
    session: CodeSession;
    onstart: (mode: Job['mode']) => void;
  }

  const { session, onstart }: Props = $props();
  const { exercise } = $derived(session);
  const isRunning = $derived(session.state.type === 'running');

  const titleOf = (each: Exercise): string =>
    each.solution === null ? each.title : `${EXERCISES.indexOf(each) + 1}. ${each.title}`;

  const searchOrCancel = (): void => (isRunning ? session.cancel() : onstart('search'));

  const items: readonly MenuItem[] = $derived([
    ...EXERCISES.map((each) => {
      const isSolved = progress.isSolved(each.id);
      const mark = isSolved ? CircleCheck : Circle;
      return {
        label: titleOf(each),
        description: isSolved ? 'Solved' : undefined,
        icon: each.solution === null ? FileCode : mark,
        href: exerciseFragment(each.id),
        testid: `exercise-${each.id}`,
      };
    }),
    'separator',
    {
      label: 'Start over',
      description: 'Restores the original code. Yours moves to Earlier drafts.',
      icon: RotateCcw,
      isDisabled: session.code === exercise.starter,
      testid: 'start-over',
      onselect: () => session.replace(exercise.starter),
    },
    {
      label: 'Earlier drafts',
      icon: History,
      isDisabled: session.earlierDrafts.length === 0,
      testid: 'earlier-drafts',
      items: session.earlierDrafts.map(({ text, replacedAtMs }) => ({
        label: `Replaced ${dateAndTime(replacedAtMs)}`,
        description: formatCount(text.trimEnd().split('\n').length, 'line'),
        testid: 'earlier-draft',
        onselect: () => session.replace(text),
      })),
    },
  ]);
</script>

<div class="toolbar">
  <Menu {items} align="start" class="exercises" testid="exercises">
    {#if progress.isSolved(exercise.id)}
      <span class="solved" role="img" aria-label="Solved" data-testid="solved">
        <CircleCheck />
      </span>
    {/if}
    <span class="truncate">{titleOf(exercise)}</span><ChevronDown />
  </Menu>
  <button disabled={isRunning} onclick={() => onstart('run')} data-testid="run-code">
    <Play />Run
  </button>
  <!-- Searching and cancelling share one button, so that the focus stays on it when its label changes. -->
  <button
    class={['search', { primary: !isRunning }]}
    title={isRunning ? null : 'Search for faults that break the code (Ctrl+Enter or ⌘Enter)'}
    onclick={searchOrCancel}
    data-testid={isRunning ? 'cancel-run' : 'break-code'}
  >
    {#if isRunning}<Square />Cancel{:else}<Zap />Try to break it{/if}
  </button>
</div>

<style>
  .toolbar {
    container-type: inline-size;
    border-bottom: 1px solid var(--border);
    white-space: nowrap;
  }

  .toolbar > :global(.exercises) {
    min-width: 0;
    margin-right: auto;
  }

  .solved {
    display: flex;
    color: var(--follower);
  }

  .search {
    flex: none;
    min-width: 8.875rem;
  }

  @container (width < 26rem) {
    button :global(svg) {
      display: none;
    }

    .search {
      min-width: 7.5rem;
    }
  }
</style>
