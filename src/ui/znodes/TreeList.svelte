<!--
  A tree of znodes with one row for each node. Only the visible rows are drawn. The arrow keys work as in any tree.
-->
<script lang="ts">
  import { parentPath } from '../../core/tree/paths.ts';
  import { listKeys } from '../util/listKeys.ts';
  import { untrack } from 'svelte';
  import { pageSize } from '../util/pageSize.svelte.ts';
  import type { ShownTree } from './treeRows.ts';

  interface Props {
    tree: ShownTree;
    /** The id of the tree's heading. */
    labelledby: string;
  }

  const { tree, labelledby }: Props = $props();

  /** The row height; the same as in the style below. */
  const ROW_REMS = 1.875;
  /** Rows drawn above and below the visible ones. */
  const EXTRA_ROW_COUNT = 10;
  /** Delay before anything is read for visible rows, so that rows scrolled past cost no requests. */
  const SETTLE_MS = 150;

  let list: HTMLElement;
  let scrollTop = $state(0);
  let height = $state(400);

  const rowPixels = $derived(ROW_REMS * pageSize.rem);
  const first = $derived(Math.max(0, Math.floor(scrollTop / rowPixels) - EXTRA_ROW_COUNT));
  const shown = $derived(
    tree.rows.slice(first, first + Math.ceil(height / rowPixels) + 2 * EXTRA_ROW_COUNT),
  );
  const selectedIndex = $derived(tree.rows.indexOf(tree.selectedPath));

  const pageRows = $derived(Math.max(1, Math.floor(height / rowPixels) - 1));

  let shownPath = '/';

  // Scrolls to a newly selected node once, so that the user can scroll away from it.
  $effect(() => {
    const { selectedPath } = tree;
    const index = selectedIndex;
    if (selectedPath === shownPath || index < 0) return;
    shownPath = selectedPath;
    untrack(() => show(index));
  });

  $effect(() => {
    const closed = shown.filter(({ expanded }) => !expanded).map(({ path }) => path);
    const timer = setTimeout(() => tree.look?.(closed), SETTLE_MS);
    return () => clearTimeout(timer);
  });

  const MARKS = {
    added: '+ added',
    changed: '≠ changed',
    removed: '− removed',
    recreated: '± recreated',
  } as const;

  /** Unique in the page, which can show two trees. */
  const idOf = (path: string) => `${labelledby}:${path}`;

  function show(index: number): void {
    const top = index * rowPixels;
    if (top < list.scrollTop) list.scrollTop = top;
    else if (top + rowPixels > list.scrollTop + height) list.scrollTop = top + rowPixels - height;
  }

  async function go(index: number): Promise<void> {
    const row = tree.rows.at(index);
    if (row === null) return;
    show(index);
    await tree.select(row.path);
  }

  /** The row from which the keys move: the selected node, or its nearest visible ancestor. */
  function currentIndex(): number {
    let path = tree.selectedPath;
    while (tree.rows.indexOf(path) < 0) path = parentPath(path);
    return tree.rows.indexOf(path);
  }

  const selected = () => tree.rows.at(selectedIndex);

  function open(): unknown {
    const row = selected();
    if (row === null) return;
    return row.expanded ? go(selectedIndex + 1) : tree.toggle(row.path);
  }

  function close(): unknown {
    const row = selected();
    if (row === null) return go(currentIndex());
    return row.expanded ? tree.toggle(row.path) : go(tree.rows.indexOf(parentPath(row.path)));
  }

  function toggle(): unknown {
    const row = selected();
    return row === null ? undefined : tree.toggle(row.path);
  }

  /** Moves the focus from a clicked row to the list. Scrolling can remove the row, and the keys would stop working. */
  const keepFocus = (): void => list.focus({ preventScroll: true });

  const walk = listKeys(
    { at: currentIndex, count: () => tree.rows.length, go, pageLength: () => pageRows },
    { ArrowRight: open, ArrowLeft: close, Enter: toggle, Space: toggle },
  );
</script>

<div
  bind:this={list}
  bind:clientHeight={height}
  id="{labelledby}-list"
  role="tree"
  tabindex="0"
  aria-labelledby={labelledby}
  aria-activedescendant={selectedIndex >= 0 ? idOf(tree.selectedPath) : undefined}
  data-testid="tree"
  onkeydown={walk}
  onfocusin={keepFocus}
  onscroll={({ currentTarget }) => {
    scrollTop = currentTarget.scrollTop;
  }}
>
  <div class="all" style:height="{tree.rows.length * rowPixels}px">
    {#each shown as row, index (row.path)}
      {@const mark = tree.markOf?.(row.path) ?? null}
      <!-- svelte-ignore a11y_click_events_have_key_events (the tree itself has the keys) -->
      <div
        id={idOf(row.path)}
        class="znode pick"
        class:changed={tree.changed.has(row.path)}
        class:gone={mark === 'removed'}
        role="treeitem"
        tabindex="-1"
        aria-level={row.level}
        aria-setsize={row.setSize}
        aria-posinset={row.positionInSet}
        aria-selected={row.path === tree.selectedPath}
        aria-expanded={row.childCount === 0 ? undefined : row.expanded}
        data-testid="znode"
        data-path={row.path}
        style:top="{(first + index) * rowPixels}px"
        style:padding-inline-start="{row.level * 1.1 - 0.6}rem"
        onclick={() => void tree.select(row.path)}
        ondblclick={() => void tree.toggle(row.path)}
      >
        <button
          class="twist"
          tabindex="-1"
          aria-hidden="true"
          onclick={(event) => {
            event.stopPropagation();
            void tree.toggle(row.path);
          }}
        >
          {row.childCount === 0 ? '·' : row.expanded ? '▾' : '▸'}
        </button>
        <span class="mono name">{row.name}</span>
        {#if row.childCount !== null && row.childCount > 0}<span class="muted">
            {row.childCount}
          </span>{/if}
        {#if mark !== null}<span class="mark {mark}" data-testid="mark">{MARKS[mark]}</span>{/if}
      </div>
    {/each}
  </div>
</div>

<style>
  [role='tree'] {
    flex: 1;
    min-height: 14rem;
    max-height: 28rem;
    margin-top: var(--space-3);
    overflow: auto;
    border-radius: var(--radius);
  }

  .all {
    position: relative;
  }

  .znode {
    position: absolute;
    display: flex;
    gap: var(--space-2);
    align-items: center;
    width: 100%;
    height: 1.875rem;
    padding-inline-end: var(--space-2);
    white-space: nowrap;
  }

  .changed .name {
    font-weight: 700;
    text-decoration: underline 2px;
  }

  .gone .name {
    text-decoration: line-through;
  }

  .mark {
    padding-inline: var(--space-2);
    border: 1px solid currentcolor;
    border-radius: 1rem;
    background: var(--surface);
    font-size: var(--text-sm);
    font-weight: 650;
  }

  .mark.added {
    color: var(--follower);
  }

  .mark.changed,
  .mark.recreated {
    color: var(--leader);
  }

  .mark.removed {
    color: var(--danger);
  }

  .twist {
    padding: 0 0.3rem;
    border: 0;
    background: none;
  }

  .name {
    overflow: hidden;
    text-overflow: ellipsis;
  }
</style>
