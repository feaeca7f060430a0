<!-- The Data tab's toolbar: the search field, Create, and the menu of other actions. -->
<script lang="ts">
  import Columns3 from '@lucide/svelte/icons/columns-3';
  import Download from '@lucide/svelte/icons/download';
  import Ghost from '@lucide/svelte/icons/ghost';
  import History from '@lucide/svelte/icons/history';
  import KeyRound from '@lucide/svelte/icons/key-round';
  import Plus from '@lucide/svelte/icons/plus';
  import Search from '@lucide/svelte/icons/search';
  import Undo2 from '@lucide/svelte/icons/undo-2';
  import Upload from '@lucide/svelte/icons/upload';
  import Menu from '../../base/design/Menu.svelte';
  import type { MenuItem } from '../../base/design/menuItems.ts';
  import { pageSize } from '../../base/util/pageSize.svelte.ts';
  import type { ZnodeSearch } from './search/znodeSearch.svelte.ts';
  import type { TreeState } from './state/treeState.svelte.ts';
  import { describeUndo } from './state/undoText.ts';
  import { exportSubtree } from './subtree/exportSubtree.ts';

  interface Props {
    tree: TreeState;
    search: ZnodeSearch;
    canRead: boolean;
    canWrite: boolean;
    oncreate: () => void;
    onopen: (dialog: 'acl' | 'import' | 'compare' | 'ephemerals') => void;
  }

  const { tree, search, canRead, canWrite, oncreate, onopen }: Props = $props();

  /** In a narrower toolbar, the button's full label would leave the search field unreadable. */
  const TOOLBAR_REM = 22;
  let toolbarPixels = $state(0);
  const isNarrow = $derived(toolbarPixels > 0 && toolbarPixels < TOOLBAR_REM * pageSize.rem);

  let createButton: HTMLElement;

  export function focus(options: FocusOptions): void {
    createButton.focus(options);
  }

  const exportSelected = (): Promise<void> =>
    tree.edits.work.run('Exporting', null, (work) =>
      exportSubtree(tree.client, tree.shownPath, work),
    );

  const latest = $derived(tree.edits.undos[0]);
  const earlierActions: readonly MenuItem[] = $derived(
    tree.edits.undos.slice(1).map((undo) => ({
      label: undo.description,
      description: describeUndo(undo) || undefined,
      onselect: () => void tree.edits.runUndo(undo),
    })),
  );

  const isReadOnly = $derived(!canWrite || tree.znode?.isDeleted === true);
  const items: readonly MenuItem[] = $derived([
    {
      label: 'Undo',
      description: latest?.description,
      icon: Undo2,
      isDisabled: !canWrite || latest === undefined,
      onselect: () => void (latest && tree.edits.runUndo(latest)),
    },
    ...(earlierActions.length === 0
      ? []
      : [
          {
            label: 'Take back an earlier action',
            icon: History,
            testid: 'earlier-actions',
            isDisabled: !canWrite,
            items: earlierActions,
          },
        ]),
    'separator',
    {
      label: 'Compare on all servers…',
      icon: Columns3,
      testid: 'compare',
      onselect: () => onopen('compare'),
    },
    {
      label: 'Edit ACL…',
      icon: KeyRound,
      isDisabled: isReadOnly,
      onselect: () => onopen('acl'),
    },
    {
      label: 'Export this subtree',
      icon: Download,
      testid: 'export',
      isDisabled: !canRead || tree.znode?.isDeleted === true,
      onselect: () => void tree.problems.attempt(exportSelected),
    },
    {
      label: 'Import…',
      icon: Upload,
      testid: 'import',
      isDisabled: isReadOnly,
      onselect: () => onopen('import'),
    },
    'separator',
    {
      label: 'Deleted ephemeral znodes…',
      icon: Ghost,
      testid: 'show-deleted-ephemerals',
      onselect: () => onopen('ephemerals'),
    },
  ]);
</script>

<div class="toolbar" bind:offsetWidth={toolbarPixels}>
  <form
    class="grow"
    role="search"
    onsubmit={(event) => {
      event.preventDefault();
      void search.run();
    }}
  >
    <Search />
    <input
      type="search"
      bind:value={() => search.text, (text) => search.setText(text)}
      placeholder="Find a znode"
      aria-label="Find a znode"
      autocapitalize="off"
      spellcheck="false"
      data-testid="search"
    />
  </form>
  <button
    bind:this={createButton}
    disabled={!canWrite}
    onclick={oncreate}
    aria-label="Create a node"
    data-testid="create"
  >
    {#if isNarrow}Create{:else}<Plus />Create a node{/if}
  </button>
  <Menu label="More actions" {items} testid="data-menu" />
</div>

<style>
  form {
    position: relative;
    display: flex;
    align-items: center;
  }

  form > :global(svg) {
    position: absolute;
    left: 0.625rem;
    color: var(--text-muted);
    pointer-events: none;
  }

  input {
    padding-inline-start: 2.125rem;
  }

  button {
    flex: none;
  }
</style>
