<!-- The lab's run in the shared workspace: headline, cluster view, side tabs and timeline. -->
<script lang="ts" module>
  export const TOOL_LABELS = { 'what-if': 'What if?', 'break-a-rule': 'Break a rule' } as const;
  export type Tool = keyof typeof TOOL_LABELS;
</script>

<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import { onDestroy, untrack } from 'svelte';
  import { describeChange, hasFailed } from '../../membership/changeStatus.ts';
  import { describeViolation } from '../../rules/clientViolation.ts';
  import IconButton from '../../../../ui/base/design/IconButton.svelte';
  import Notice from '../../../../ui/base/design/Notice.svelte';
  import NoticeLines from '../../../../ui/base/design/NoticeLines.svelte';
  import type { Tab } from '../../../../ui/base/design/tab.ts';
  import EventList from '../../../../ui/views/explain/EventList.svelte';
  import Headline from '../../../../ui/views/headline/Headline.svelte';
  import type { HeadlineMessage } from '../../../../events/narration/index.ts';
  import Quiz from '../../../../ui/views/explain/Quiz.svelte';
  import MessagesPanel from '../../../../ui/views/messages/MessagesPanel.svelte';
  import TimelineBar from '../../../../ui/views/timeline/TimelineBar.svelte';
  import Workspace from '../../../../ui/views/workspace/Workspace.svelte';
  import ClientsPanel from './clients/ClientsPanel.svelte';
  import ServerData from './data/ServerData.svelte';
  import LabCluster from './LabCluster.svelte';
  import type { LabSession } from './labSession.svelte.ts';
  import { RuleExperiment } from './rules/ruleExperiment.svelte.ts';
  import RulesPanel from './rules/RulesPanel.svelte';
  import ScriptPanel from './ScriptPanel.svelte';
  import type { LabWorker } from './startLabWorker.ts';
  import WhatIfPanel from './whatif/WhatIfPanel.svelte';
  import { WhatIfState } from './whatif/whatIfState.svelte.ts';

  interface Props {
    session: LabSession;
    startWorker: () => LabWorker;
    isEmbedded: boolean;
    tool: Tool | null;
    activeTab: string | undefined;
  }

  let { session, startWorker, isEmbedded, tool, activeTab = $bindable() }: Props = $props();

  const { lab } = $derived(session);
  const { cluster } = $derived(lab);
  const whatIf = untrack(() => new WhatIfState(session.lab, startWorker));
  const experiment = untrack(() => new RuleExperiment(session, startWorker));
  onDestroy(() => experiment.search.stop());

  let workspace: { showSidePanel(): void } | undefined = $state();
  // Bring the side panel into view when a tool is opened, because the tool's button is in the header, far from the
  // panel.
  $effect(() => {
    if (tool !== null) untrack(() => workspace?.showSidePanel());
  });

  const question = $derived(activeTab === 'what-if' ? whatIf.message : null);
  const message: HeadlineMessage | null = $derived(
    session.isOpening
      ? { title: 'Opening the run…' }
      : (question ?? session.intro ?? experiment.message),
  );
  /** Whether the headline or the "Break a rule" tab already says that a rule is off, so that no notice is needed. */
  const isRuleMentioned = $derived(
    message?.tone === 'danger' || (activeTab === 'break-a-rule' && experiment.result !== null),
  );
  const faults = $derived(
    lab.violations
      .filter(({ timeMs }) => timeMs <= lab.seenMs)
      .map(({ timeMs }) => ({ atMs: timeMs, label: 'Guarantee violated' })),
  );

  const toolPanels = { 'what-if': whatIfTab, 'break-a-rule': rulesTab };
  const tabs: readonly Tab[] = $derived([
    { id: 'data', label: 'Data', content: dataTab },
    { id: 'messages', label: 'Messages', content: messagesTab },
    { id: 'events', label: 'Events', content: eventsTab },
    { id: 'script', label: 'Script', content: scriptTab },
    ...(tool === null ? [] : [{ id: tool, label: TOOL_LABELS[tool], content: toolPanels[tool] }]),
  ]);
</script>

{#snippet dataTab(isActive: boolean)}
  <div class="scroll">
    <ClientsPanel {lab} isPrimary />
    <hr />
    <ServerData {lab} {isActive} {startWorker} />
  </div>
{/snippet}
{#snippet messagesTab(isActive: boolean)}<MessagesPanel {cluster} {isActive} />{/snippet}
{#snippet eventsTab(isActive: boolean)}<EventList {cluster} {isActive} />{/snippet}
{#snippet scriptTab(isActive: boolean)}<ScriptPanel {lab} {isActive} />{/snippet}
{#snippet whatIfTab(isActive: boolean)}<WhatIfPanel {lab} {whatIf} {isActive} />{/snippet}
{#snippet rulesTab()}<RulesPanel {experiment} onshow={(atMs) => lab.show(atMs)} />{/snippet}

{#snippet violation()}
  {#if experiment.violation !== undefined}<p>{describeViolation(experiment.violation)}</p>{/if}
{/snippet}

{#snippet headline()}
  <Headline {cluster} {message} why={message?.tone === 'danger' ? violation : undefined} />
{/snippet}

{#snippet notices()}
  {const { error, undoable } = $derived(session)}
  {#if error !== null}
    <Notice tone="danger" ondismiss={() => (session.error = null)}>{error}</Notice>
  {:else if undoable !== null}
    <p class="chip small" role="status">
      Your run was replaced.
      <button class="link" onclick={() => session.restore(undoable)} data-destructive>Undo</button>
      <IconButton
        class="ghost small"
        icon={X}
        label="Dismiss"
        onclick={() => session.dismissUndo()}
        data-destructive
      />
    </p>
  {/if}
  {#if session.isUnsaved && !isEmbedded}
    <p class="muted small" data-testid="unsaved">
      This browser cannot store the run, so a reload will lose it. Use Share to keep a copy.
    </p>
  {/if}
  {#if lab.change !== null}
    <p
      class={['chip change small', { danger: hasFailed(lab.change) }]}
      role="status"
      data-testid="change-status"
    >
      {describeChange(lab.change)}
    </p>
  {/if}
  {#if experiment.warning !== null && !isRuleMentioned}
    <p class="chip danger small" data-testid="disabled-rule">{experiment.warning}</p>
  {/if}
{/snippet}

{#snippet diagram()}
  <LabCluster {lab} canChangeMembers />
  <Quiz {cluster} />
{/snippet}

{#snippet timeline()}<TimelineBar {cluster} time={lab} {faults} />{/snippet}

{#if isEmbedded}
  <div class="embedded">
    {@render headline()}
    <div class="diagram">{@render diagram()}</div>
    <NoticeLines>{@render notices()}</NoticeLines>
    <a class="small" href={location.href.replace(/&embed\b|(?<=#)embed\b&?/, '')} target="_blank">
      Open this simulation in the lab
    </a>
  </div>
  {@render timeline()}
{:else}
  <Workspace
    bind:this={workspace}
    subject={tool === null ? null : 'sidePanel'}
    {cluster}
    {headline}
    {notices}
    {diagram}
    {timeline}
    {tabs}
    bind:activeTab
  />
{/if}

<style>
  hr {
    margin: var(--space-1) 0;
    border: 0;
    border-top: 1px solid var(--border);
  }

  .chip {
    align-self: start;
    display: flex;
    gap: var(--space-2);
    align-items: center;
    min-height: 1.625rem;
    padding-left: 0.625rem;
    border-radius: var(--radius);
    background: var(--accent-soft);
  }

  .chip.change {
    padding-right: 0.625rem;
  }

  .chip.danger {
    padding-right: 0.625rem;
    background: var(--danger-soft);
    color: var(--danger);
  }

  .embedded,
  .diagram {
    position: relative;
    display: flex;
    flex: 1;
    flex-direction: column;
    min-height: 0;
  }

  .embedded {
    container-type: inline-size;
    border-bottom: 1px solid var(--border);
    background: var(--surface);
  }

  a {
    align-self: end;
    margin: 0 var(--space-4) var(--space-2);
  }
</style>
