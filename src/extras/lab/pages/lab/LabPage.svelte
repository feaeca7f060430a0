<!-- The Lab page: a simulated cluster with control over time, its clients and data, and two tools for experiments. -->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import GitBranch from '@lucide/svelte/icons/git-branch';
  import ShieldOff from '@lucide/svelte/icons/shield-off';
  import { innerWidth } from 'svelte/reactivity/window';
  import { errorMessage } from '../../../../core/base/errors.ts';
  import EmptyState from '../../../../ui/base/design/EmptyState.svelte';
  import Menu from '../../../../ui/base/design/Menu.svelte';
  import type { MenuItem } from '../../../../ui/base/design/menuItems.ts';
  import { quizMenuItem } from '../../../../ui/views/explain/quizSetting.svelte.ts';
  import { openLessonFile } from './lessonFile.ts';
  import AppShell from '../../../../ui/base/shell/AppShell.svelte';
  import { pageSize } from '../../../../ui/base/util/pageSize.svelte.ts';
  import type { LabSession } from './labSession.svelte.ts';
  import LabWorkspace, { type Tool, TOOL_LABELS } from './LabWorkspace.svelte';
  import { runMenuItems } from './runMenu.ts';
  import OpenDialog from './share/OpenDialog.svelte';
  import { isRunFile, runFromFile } from './share/runSharing.ts';
  import ShareDialog from './share/ShareDialog.svelte';
  import type { LabWorker } from './startLabWorker.ts';

  interface Props {
    session: LabSession;
    startWorker: () => LabWorker;
    /** Inside another site's frame, the page shows only the cluster and the timeline. */
    isEmbedded?: boolean;
    /** Gives up on a first run that takes too long to open. */
    onabandon: () => void;
  }

  const { session, startWorker, isEmbedded = false, onabandon }: Props = $props();

  /** The width that the header needs for all its buttons. */
  const FULL_HEADER_REM = 66;
  /** Saving serializes the whole run, so it is delayed until the page has drawn the new command. */
  const SAVE_DELAY_MS = 300;

  const isCompact = $derived((innerWidth.current ?? 0) / pageSize.rem < FULL_HEADER_REM);
  const { lab } = $derived(session);
  /** The tool that has a tab in the side panel. */
  let tool: Tool | null = $state(null);
  let activeTab: string | undefined = $state();
  let dialog: 'open' | 'share' | null = $state(null);

  function showDialog(name: typeof dialog): void {
    lab.cluster.playhead.pause();
    dialog = name;
  }

  const runItems = $derived(runMenuItems(session, () => showDialog('open')));
  /** A compact header has room only for the two tools' buttons, so its other actions move into this menu. */
  const menuItems: readonly MenuItem[] = $derived(
    isCompact && session.hasRun
      ? [
          ...runItems,
          { label: 'Share…', testid: 'share-run', onselect: () => showDialog('share') },
          'separator',
          quizMenuItem,
        ]
      : [quizMenuItem],
  );

  function toggleTool(next: Tool): void {
    const isClosing = activeTab === next;
    tool = isClosing ? null : next;
    activeTab = tool ?? undefined;
    if (tool === 'what-if') lab.cluster.playhead.pause();
  }

  // Saves the run after each command. The playback position changes with every frame, so a change
  // of position alone is saved only when the page is left.
  $effect(() => {
    if (lab.branches.all.length === 0) return undefined;
    const timer = setTimeout(() => session.save(), SAVE_DELAY_MS);
    return () => clearTimeout(timer);
  });

  async function openDropped(event: DragEvent): Promise<void> {
    const [file] = event.dataTransfer?.files ?? [];
    if (file === undefined) return;
    event.preventDefault();
    try {
      if (await isRunFile(file)) await session.openShared(runFromFile(file));
      else await openLessonFile(file);
    } catch (error) {
      session.error = errorMessage(error);
    }
  }
</script>

<svelte:window
  onpagehide={() => session.save()}
  ondragover={(event) => event.preventDefault()}
  ondrop={openDropped}
/>
<svelte:document onvisibilitychange={() => session.save()} />

{#snippet toolButton(name: Tool, Glyph: typeof GitBranch)}
  <button
    class={['tool', { small: isCompact }]}
    aria-pressed={activeTab === name}
    onclick={() => toggleTool(name)}
    data-testid={name}
  >
    {#if !isCompact}<Glyph />{/if}{TOOL_LABELS[name]}
  </button>
{/snippet}

<AppShell page="lab" heading="Lab" fillsWindow {isEmbedded} {menuItems}>
  {#snippet status()}
    <span class="status muted small" title="The real server code runs on simulated machines.">
      Simulation
    </span>
  {/snippet}
  {#snippet actions()}
    {#if session.hasRun}
      {@render toolButton('what-if', GitBranch)}
      {@render toolButton('break-a-rule', ShieldOff)}
      {#if !isCompact}
        <Menu class="ghost" items={runItems} testid="run-menu">New or open<ChevronDown /></Menu>
        <button onclick={() => showDialog('share')} data-testid="share-run">Share</button>
      {/if}
    {/if}
  {/snippet}
  {#if session.hasRun}
    <LabWorkspace {session} {startWorker} {isEmbedded} {tool} bind:activeTab />
  {:else}
    <div class="opening">
      <EmptyState title={session.error ?? 'Opening the run…'} testid="opening">
        {#snippet actions()}
          <button onclick={onabandon}>Start a new run instead</button>
        {/snippet}
      </EmptyState>
    </div>
  {/if}
</AppShell>

{#if dialog === 'open'}
  <OpenDialog {session} onclose={() => (dialog = null)} />
{:else if dialog === 'share'}
  <ShareDialog {lab} onclose={() => (dialog = null)} />
{/if}

<style>
  .status {
    overflow: hidden;
    text-overflow: ellipsis;
  }

  .tool.small {
    padding-inline: var(--space-2);
  }

  /* The placeholder appears after a delay, by which time most runs have opened. */
  .opening {
    display: flex;
    flex: 1;
    flex-direction: column;
    animation: appear 0.2s 0.6s backwards;
  }

  @keyframes appear {
    from {
      opacity: 0;
    }
  }
</style>
