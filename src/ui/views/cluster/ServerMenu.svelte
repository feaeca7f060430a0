<!-- A server's menu: the page's own entries, then the faults. Renders nothing if it would be empty. -->
<script lang="ts">
  import type { ServerView } from '../../../events/model/index.ts';
  import Menu from '../../base/design/Menu.svelte';
  import type { MenuItem } from '../../base/design/menuItems.ts';
  import { pageSize } from '../../base/util/pageSize.svelte.ts';
  import { serverMenu } from './serverFaults.ts';
  import type { FaultControls, ShownFault } from './types.ts';

  interface Props {
    server: ServerView;
    faults: readonly ShownFault[];
    controls: FaultControls | null;
    pageItems: readonly MenuItem[];
    onpartition: (() => void) | null;
    /** Shows a word instead of three dots. */
    hasText?: boolean;
  }

  const { server, faults, controls, pageItems, onpartition, hasText = false }: Props = $props();

  let isOpen = $state(false);
  let clients: readonly string[] = $state.raw([]);

  const sid = $derived(server.sid);
  const process = $derived(controls?.processOf(server) ?? 'unavailable');
  const hasFaults = $derived(controls !== null && process !== 'unavailable');
  const items: readonly MenuItem[] = $derived.by(() => {
    if (controls === null || process === 'unavailable') return pageItems;
    const { inject } = controls;
    const own = [
      ...serverMenu({ sid, process, faults, clients, inject, onpartition }),
      ...(controls.moreItemsOf?.(server) ?? []),
    ];
    return pageItems.length === 0 ? own : [...pageItems, 'separator', ...own];
  });

  function setOpen(open: boolean): void {
    isOpen = open;
    if (!open) return;
    clients = [];
    if (process === 'running') void controls?.clientsOf(sid).then((found) => (clients = found));
  }
</script>

{#if hasFaults || pageItems.length > 0}
  {#if hasText}
    <Menu {items} class="" bind:isOpen={() => isOpen, setOpen}>Actions</Menu>
  {:else}
    <Menu
      label="Actions for server {sid}"
      {items}
      class="ghost square small"
      align="start"
      side={pageSize.isNarrow ? 'bottom' : 'right'}
      testid="server-menu"
      bind:isOpen={() => isOpen, setOpen}
    />
  {/if}
{/if}
