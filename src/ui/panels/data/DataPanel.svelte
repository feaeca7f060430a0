<!-- The room's Data tab: a toolbar, the data tree, the selected znode, and the dialogs for all of them. -->
<script lang="ts">
  import Columns3 from '@lucide/svelte/icons/columns-3';
  import Download from '@lucide/svelte/icons/download';
  import Ghost from '@lucide/svelte/icons/ghost';
  import KeyRound from '@lucide/svelte/icons/key-round';
  import Plus from '@lucide/svelte/icons/plus';
  import Search from '@lucide/svelte/icons/search';
  import Undo2 from '@lucide/svelte/icons/undo-2';
  import Upload from '@lucide/svelte/icons/upload';
  import { untrack } from 'svelte';
  import type { SessionId } from '../../../core/wire/ids.ts';
  import type { TabClients } from '../../../platform/browser/tabClients.ts';
  import type { TabServer } from '../../../platform/browser/tabServer.ts';
  import type { Member } from '../../../room/membership/admin.ts';
  import EmptyState from '../../base/design/EmptyState.svelte';
  import Menu from '../../base/design/Menu.svelte';
  import type { MenuItem } from '../../base/design/menuItems.ts';
  import Notice from '../../base/design/Notice.svelte';
  import SplitView from '../../base/design/SplitView.svelte';
  import { WorkState } from '../../base/scheduling/work.svelte.ts';
  import type { SessionSource } from '../../state/roomSessions.ts';
  import { pageSize } from '../../base/util/pageSize.svelte.ts';
  import TreeList from '../../views/znodes/TreeList.svelte';
  import AclDialog from './AclDialog.svelte';
  import CompareDialog from './CompareDialog.svelte';
  import CreateDialog from './CreateDialog.svelte';
  import DeletedEphemeralsDialog from './DeletedEphemeralsDialog.svelte';
  import DeleteDialog from './DeleteDialog.svelte';
  import ImportDialog from './ImportDialog.svelte';
  import SearchResults from './SearchResults.svelte';
  import StaleNotice from './StaleNotice.svelte';
  import TreeNotices from './TreeNotices.svelte';
  import { TreeState } from './treeState.svelte.ts';
  import WatchList from './WatchList.svelte';
  import ZnodePanel from './ZnodePanel.svelte';
  import { ZnodeSearch } from './znodeSearch.svelte.ts';

  interface Props {
    server: Pick<TabServer, 'onChange'>;
    clients: Pick<TabClients, 'pageClient' | 'clientWorld'>;
    members: readonly Member[];
    sessions: SessionSource;
    isServing: boolean;
    /** Whether that session misses committed writes, although this tab's server may still be serving. */
    isCutOff?: (session: SessionId) => boolean;
    /** The server has no leader, but answers reads. */
    isServerReadOnly?: boolean;
    /** False if the room refuses this tab's writes. */
    mayEdit?: boolean;
    /** Null while the server reads its disk. */
    hasStoredData?: boolean | null;
    highlightedPaths?: readonly string[] | undefined;
    onhistory: (path: string) => void;
    /** A write from this panel has turned out to be dropped. */
    ondropped?: (path: string) => void;
  }

  type DialogName = 'create' | 'delete' | 'acl' | 'import' | 'compare' | 'ephemerals';

  const {
    server,
    clients,
    members,
    sessions,
    isServing,
    isCutOff = () => false,
    isServerReadOnly = false,
    mayEdit = true,
    hasStoredData = false,
    highlightedPaths,
    onhistory,
    ondropped,
  }: Props = $props();

  // When the session expires, the page gets a new client.
  let client = $derived(clients.pageClient);
  $effect(() => server.onChange(() => (client = clients.pageClient)));

  let previous: TreeState | undefined;
  const tree = $derived.by(() => {
    const current = client;
    return untrack(() => (previous = new TreeState(current, previous?.snapshot, sessions)));
  });
  $effect(() => {
    const current = tree;
    return untrack(() => current.listen(ondropped));
  });

  const work = new WorkState();
  const search = new ZnodeSearch(() => tree.client);
  $effect(() => () => search.clear());

  let dialog: DialogName | null = $state(null);
  let hasServed = $state(false);
  let treeList: TreeList | undefined = $state();
  const canWrite = $derived(isServing && mayEdit);
  const canRead = $derived(isServing || isServerReadOnly);
  $effect(() => {
    if (!canRead) return;
    hasServed = true;
    untrack(() => search.retry());
  });

  /** The editor's height in rem. The root is selected at first, and rarely has data. */
  const EDITOR_REM = { emptyRoot: 8.25, short: 12.5, long: 28 } as const;
  const MIN_TREE_PERCENT = 40;
  let heightPixels = $state(0);
  let isExpanded = $state(false);
  /** Never reset, so that the rows do not jump while the user goes through long and short values. */
  let hasShownLongValue = $state(false);
  const treePercent = $derived.by(() => {
    const isEmptyRoot = tree.znode?.path === '/' && tree.znode.stat.dataLength === 0;
    const size = hasShownLongValue || isExpanded ? 'long' : isEmptyRoot ? 'emptyRoot' : 'short';
    // The panel has no height until it is shown. Without an estimate, the editor would then jump across it.
    const pixels = heightPixels || innerHeight * (pageSize.isNarrow ? 1 / 3 : 2 / 3);
    return Math.max(MIN_TREE_PERCENT, 100 - (100 * EDITOR_REM[size] * pageSize.rem) / pixels);
  });

  function open(name: DialogName): void {
    // These two show the tree's `problem` as their own.
    if (name === 'create' || name === 'delete') tree.clearProblem();
    dialog = name;
  }

  const close = (): void => void (dialog = null);

  const onundo = (): void => void work.run('Undoing', null, (task) => tree.runUndo(task));

  /** The clicked button disappears, so the focus moves to the tree. */
  export function goTo(path: string): void {
    treeList?.focus();
    void tree.reveal(path);
  }

  export function showDropped(path: string): void {
    tree.showDropped(path);
  }

  const isReadOnly = $derived(!canWrite || tree.znode?.isDeleted === true);
  const items: readonly MenuItem[] = $derived([
    {
      label: 'Undo',
      description: tree.undo?.description,
      icon: Undo2,
      isDisabled: !canWrite || tree.undo === null,
      onselect: onundo,
    },
    'separator',
    {
      label: 'Compare on all servers…',
      icon: Columns3,
      testid: 'compare',
      onselect: () => open('compare'),
    },
    {
      label: 'Edit ACL…',
      icon: KeyRound,
      isDisabled: isReadOnly,
      onselect: () => open('acl'),
    },
    {
      label: 'Export this subtree',
      icon: Download,
      testid: 'export',
      isDisabled: !canRead || tree.znode?.isDeleted === true,
      onselect: () => void work.run('Exporting', null, (task) => tree.export(task)),
    },
    {
      label: 'Import…',
      icon: Upload,
      testid: 'import',
      isDisabled: isReadOnly,
      onselect: () => open('import'),
    },
    'separator',
    {
      label: 'Deleted ephemeral znodes…',
      icon: Ghost,
      testid: 'show-deleted-ephemerals',
      onselect: () => open('ephemerals'),
    },
  ]);
</script>

{#if !hasServed}
  <EmptyState
    title={hasStoredData === null
      ? 'Reading the disk'
      : hasStoredData
        ? 'The data is on disk'
        : 'No data yet'}
    testid="no-data"
  >
    ZooKeeper serves reads and writes only while a majority of its servers is up.
  </EmptyState>
{/if}
<div class="data" hidden={!hasServed} bind:clientHeight={heightPixels} data-testid="tree-view">
  <SplitView
    first={browser}
    second={selected}
    firstPercent={treePercent}
    direction="vertical"
    label="Resize the tree and the editor"
  />
</div>

{#snippet browser()}
  <div class="browser" style:--row-count={tree.rows.length}>
    <div class="toolbar">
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
      <button disabled={!canWrite} onclick={() => open('create')} data-testid="create">
        <Plus />Create a node
      </button>
      <Menu label="More actions" {items} testid="data-menu" />
    </div>
    {#if isServerReadOnly}
      <div class="notice-row">
        <Notice data-testid="read-only">
          <strong>Read-only.</strong> Without a leader, this data may be stale.
        </Notice>
      </div>
    {:else if hasServed && (!isServing || isCutOff(client.sessionId))}
      <StaleNotice {isServing} />
    {:else if !mayEdit}
      <p class="notice-row muted small">Viewers cannot edit in this room.</p>
    {/if}
    <SearchResults {search} onchoose={(path) => void tree.reveal(path)} />
    <TreeList bind:this={treeList} {tree} label="Data tree" {highlightedPaths} />
    <TreeNotices
      {tree}
      {sessions}
      {work}
      {isServing}
      hasDialog={dialog !== null}
      {onundo}
      ongoto={goTo}
    />
    <WatchList watches={tree.watches} onchoose={goTo} />
  </div>
{/snippet}

{#snippet selected()}
  <ZnodePanel
    {tree}
    {members}
    {sessions}
    {canWrite}
    {mayEdit}
    {canRead}
    {onhistory}
    ondelete={() => open('delete')}
    onacl={() => open('acl')}
    onlongvalue={() => (hasShownLongValue = true)}
    bind:isExpanded
  />
{/snippet}

{#if dialog === 'create'}
  <CreateDialog {tree} onclose={close} />
{:else if dialog === 'delete'}
  <DeleteDialog {tree} onclose={close} />
{:else if dialog === 'acl'}
  <AclDialog {tree} onclose={close} />
{:else if dialog === 'import'}
  <ImportDialog {tree} onclose={close} />
{:else if dialog === 'compare'}
  <CompareDialog world={clients.clientWorld} {members} path={tree.shownPath} onclose={close} />
{:else if dialog === 'ephemerals'}
  <DeletedEphemeralsDialog endings={sessions.endings} onclose={close} />
{/if}

<style>
  .notice-row {
    padding: 0 var(--space-3) var(--space-2);
  }
  .data {
    position: relative;
    display: flex;
    flex: 1;
    flex-direction: column;
    min-height: 0;
    overflow: hidden auto;
    container: data / size;
  }

  .browser {
    display: flex;
    flex: 1 0 auto;
    flex-direction: column;
    overflow: hidden auto;
    border-bottom: 1px solid var(--border);
  }

  /* Too short for two panes: the whole tab scrolls. The tree grows with its rows until only the editor's heading shows. */
  @container data (height < 27rem) {
    .data > :global(.split),
    .data > :global(.split > [data-pane]) {
      display: contents !important;
    }

    .data > :global(.split > [data-pane-resizer]) {
      display: none;
    }

    .browser > :global([role='tree']) {
      min-height: min(var(--row-count) * 1.875rem + var(--space-1), max(100cqh - 6rem, 5.625rem));
    }
  }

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
