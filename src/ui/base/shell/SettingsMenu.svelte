<!--
  The menu at the end of the header. Its code loads on the first click, so that Bits UI is not part of a room's first
  view or of an audience's page.
-->
<script lang="ts">
  import MenuIcon from '@lucide/svelte/icons/menu';
  import Settings from '@lucide/svelte/icons/settings-2';
  import IconButton from '../design/IconButton.svelte';
  import type MenuComponent from '../design/Menu.svelte';
  import type { MenuItem } from '../design/menuItems.ts';
  import { pageSize } from '../util/pageSize.svelte.ts';
  import { getTheme, isProjector, setProjector, setTheme } from './theme.ts';
  import { loadPart } from '../util/loadPart.ts';

  interface Props {
    /** Entries in front of the appearance settings. */
    items: readonly MenuItem[];
  }

  const { items }: Props = $props();

  const THEMES = [
    ['system', 'System'],
    ['light', 'Light'],
    ['dark', 'Dark'],
  ] as const;

  let Menu = $state.raw<typeof MenuComponent | null>(null);
  let isOpen = $state(false);

  const Glyph = $derived(pageSize.isNarrow ? MenuIcon : Settings);
  const label = $derived(pageSize.isNarrow ? 'Menu' : 'Settings');

  async function load(): Promise<void> {
    const focused = document.activeElement;
    Menu = (await loadPart('the menu', () => import('../design/Menu.svelte'))).default;
    // After a long download, the user may be typing somewhere else.
    isOpen ||= document.activeElement === focused;
  }

  const listItems = (): readonly MenuItem[] => [
    ...items,
    {
      label: 'Projector mode',
      isChecked: isProjector(),
      onselect: () => setProjector(!isProjector()),
    },
    'separator',
    {
      heading: 'Theme',
      items: THEMES.map(([theme, name]) => ({
        label: name,
        isChecked: getTheme() === theme,
        onselect: () => setTheme(theme),
      })),
    },
  ];
</script>

{#if Menu === null}
  <IconButton icon={Glyph} {label} aria-haspopup="menu" data-testid="settings" onclick={load} />
{:else}
  <!-- The settings are not reactive, so they are read again each time the menu opens. -->
  <Menu {label} items={isOpen ? listItems() : []} bind:isOpen testid="settings"><Glyph /></Menu>
{/if}
