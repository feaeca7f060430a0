<!-- The committed znodes at the shown moment. -->
<script lang="ts">
  import { SvelteSet } from 'svelte/reactivity';
  import EmptyState from '../../../../../ui/base/design/EmptyState.svelte';
  import TreeList from '../../../../../ui/views/znodes/TreeList.svelte';
  import { type ShownTree, TreeRows } from '../../../../../ui/views/znodes/treeRows.ts';
  import { treeAt } from './moment.ts';
  import type { Replay } from './replay.svelte.ts';

  interface Props {
    replay: Replay;
  }

  const { replay }: Props = $props();

  const collapsed = new SvelteSet<string>();
  const latest = $derived(
    replay.recording.znodes.findLast(({ timeMs }) => timeMs <= replay.stopMs),
  );
  const { nodes, children } = $derived(treeAt(replay.recording, latest?.timeMs ?? -1));
  /** The selection follows the znode that changed last, so that the tree keeps that znode in view. */
  let selectedPath = $derived(latest?.path ?? '/');

  const rows = $derived(
    new TreeRows(children, new Set([...children.keys()].filter((path) => !collapsed.has(path)))),
  );
  const tree: ShownTree = $derived({
    rows,
    selectedPath,
    changed: new Set(),
    summaryOf: (path) => {
      const node = nodes.get(path);
      if (node === undefined) return null;
      const tag = node.owner === null ? undefined : `ephemeral · ${node.owner}`;
      return { preview: node.data, tag };
    },
    select: (path) => Promise.resolve(void (selectedPath = path)),
    toggle: (path) => Promise.resolve(void (collapsed.delete(path) || collapsed.add(path))),
  });
</script>

{#if nodes.size === 0}
  <EmptyState title="No znodes yet">The znodes that the code creates appear here.</EmptyState>
{:else}
  <TreeList {tree} />
{/if}
