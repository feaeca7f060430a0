<!-- The tree at one position of a log, with the selected znode's value and its history. -->
<script lang="ts">
  import type { Remote } from 'comlink';
  import { pathText } from '../../../events/narration/index.ts';
  import { formatCount } from '../../../core/base/formatCount.ts';
  import type { HistoryReport, TreeHistory } from '../../../inspect/data/treeHistory.ts';
  import Notice from '../../base/design/Notice.svelte';
  import SplitView from '../../base/design/SplitView.svelte';
  import TreeList from '../../views/znodes/TreeList.svelte';
  import ZnodeView from '../../views/znodes/ZnodeView.svelte';
  import type { PastTree } from './pastTree.svelte.ts';
  import ZnodeHistory from './ZnodeHistory.svelte';

  interface Props {
    tree: PastTree;
    history: Remote<TreeHistory>;
    report: HistoryReport;
    serverName?: ((sid: number) => string) | undefined;
    /** The user has asked for one znode's history, so a phone shows its changes before the tree. */
    isAboutZnode?: boolean;
    onzxid: (zxid: string) => void;
  }

  const { tree, history, report, serverName, isAboutZnode = false, onzxid }: Props = $props();

  const page = $derived(tree.page);
</script>

{#snippet rows()}
  <div class="tree">
    <div class="row head muted small">
      <span class="grow" data-testid="history-counts">
        {formatCount(page?.nodeCount ?? 0, 'znode')}
      </span>
      <label class="check" title="Select the znode that each transaction changes">
        <input type="checkbox" bind:checked={tree.followsChanges} data-testid="follow-changes" />
        Follow changes
      </label>
    </div>
    <TreeList {tree} label="Znodes after this transaction" testid="past-tree" />
  </div>
{/snippet}

{#snippet selected()}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex (it scrolls, so the keyboard must reach it) -->
  <div class="znode stack padded" tabindex="0" role="group" aria-label="Selected znode">
    {#if page?.node}
      {#if page.nodeIsGone}
        <Notice tone="danger" role={null} data-testid="node-gone">
          This transaction deleted the znode. Below is its last state.
        </Notice>
      {/if}
      <ZnodeView znode={page.node} />
    {:else if page !== null}
      <p class="muted" data-testid="node-missing">
        <code translate="no">{pathText(tree.selectedPath)}</code> did not exist at this point.
      </p>
    {/if}
  </div>
{/snippet}

<div class={['layout', { isAboutZnode }]}>
  <SplitView
    first={rows}
    second={selected}
    firstPercent={42}
    direction="horizontal"
    label="Resize the tree and the value"
  />
  <div class="history">
    <ZnodeHistory
      {history}
      {report}
      path={tree.selectedPath}
      zxid={page?.zxid ?? null}
      {serverName}
      {onzxid}
    />
  </div>
</div>

<style>
  .layout {
    display: grid;
    flex: 1;
    grid-template: minmax(0, 1fr) min(43%, 14rem) / minmax(0, 1fr);
    min-height: 18rem;
  }

  .tree {
    display: flex;
    flex-direction: column;
    min-height: 0;
  }

  .head {
    padding: var(--space-2) var(--space-3) var(--space-1) var(--space-4);
  }

  .znode,
  .history {
    position: relative;
    overflow: auto;
    outline-offset: -2px;
  }

  .znode {
    border-left: 1px solid var(--border);
  }

  .history {
    border-top: 1px solid var(--border);
  }

  @container (width < 32rem) {
    .layout > :global(.split),
    .layout > :global(.split > [data-pane]) {
      display: contents !important;
    }

    .layout > :global(.split > [data-pane-resizer]) {
      display: none;
    }

    .layout {
      flex: none;
      grid-template: 13rem auto auto / minmax(0, 1fr);
    }

    .znode {
      order: 1;
      border-top: 1px solid var(--border);
      border-left: 0;
    }

    .isAboutZnode {
      grid-template-rows: auto auto 13rem;
    }

    .isAboutZnode .history {
      order: -2;
      border-top: 0;
    }

    .isAboutZnode .znode {
      order: -1;
      border-bottom: 1px solid var(--border);
    }
  }
</style>
