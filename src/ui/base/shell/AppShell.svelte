<!-- The frame of every page: the header with navigation and settings, and the page's content below it. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { MenuItem } from '../design/menuItems.ts';
  import { pageSize } from '../util/pageSize.svelte.ts';
  import {
    FRONT_URL,
    IS_ONE_FILE,
    NEW_ROOM_HASH,
    type PageName,
    pageUrl,
  } from '../util/pageUrl.ts';
  import { listRecentRooms } from '../rooms/recentRooms.ts';
  import Logo from './Logo.svelte';
  import SettingsMenu from './SettingsMenu.svelte';
  import { listSkipTargets } from './skipTargets.svelte.ts';
  import { loadPart } from '../util/loadPart.ts';
  import Notice from '../design/Notice.svelte';

  interface Props {
    page: PageName | 'room' | null;
    /** The `h1` for screen readers. Leave it out if the page shows its own. */
    heading?: string;
    /** Opens links in a new tab, because leaving the page would stop its server. */
    keepsOpen?: boolean;
    /** Fills the window exactly, instead of scrolling like a document. */
    fillsWindow?: boolean;
    /** Leaves out the header, for a page inside another site's frame. */
    isEmbedded?: boolean;
    /** Shown on the right of the header, and in place of the product name on a narrow screen. */
    status?: Snippet | undefined;
    /** The page's buttons in the header. */
    actions?: Snippet | undefined;
    /** The page's entries in the settings menu. */
    menuItems?: readonly MenuItem[];
    children: Snippet;
  }

  const {
    page,
    heading,
    keepsOpen = false,
    fillsWindow = false,
    isEmbedded = false,
    status,
    actions,
    menuItems = [],
    children,
  }: Props = $props();

  /**
   * Link to the most recent room. Otherwise a user who comes back from another page would get a
   * new, empty room.
   */
  const roomUrl = listRecentRooms()[0]?.url ?? FRONT_URL + NEW_ROOM_HASH;
  const PAGES = [
    // Tabs opened from a file cannot reliably find each other, so the offline file has no rooms.
    ...(IS_ONE_FILE ? [] : [{ name: 'room', label: 'Room', href: roomUrl }]),
    { name: 'learn', label: 'Learn', href: pageUrl('learn') },
    { name: 'lab', label: 'Lab', href: pageUrl('lab') },
    { name: 'code', label: 'Code', href: pageUrl('code') },
    { name: 'inspect', label: 'Inspect', href: pageUrl('inspect') },
    { name: 'docs', label: 'Docs', href: pageUrl('docs') },
  ];

  const isNavInMenu = $derived(pageSize.isNarrow || (pageSize.isOnProjector && fillsWindow));
  const target = $derived(keepsOpen ? ('_blank' as const) : undefined);
  const isInRoom = (name: string): boolean => keepsOpen && name === page;
  const navItems: readonly MenuItem[] = $derived([
    ...PAGES.filter(({ name }) => !isInRoom(name)).map(({ name, label, href }) =>
      name === 'room' ? { label, onselect: () => void goToRoom() } : { label, href, target },
    ),
    'separator',
  ]);

  let isRoomElsewhere = $state(false);

  async function isOpen(room: string): Promise<boolean> {
    const { readRoomLock } = await loadPart('the room', () => import('../rooms/openRooms.ts'));
    return (await readRoomLock(room)) !== 'free';
  }

  /**
   * Does not open a room that is already open in another tab. Following its link would start one
   * more server, or restart the server that a presenter has just closed.
   */
  async function goToRoom(): Promise<void> {
    const [latest] = listRecentRooms();
    isRoomElsewhere = latest !== undefined && (await isOpen(latest.room));
    if (!isRoomElsewhere) open(latest?.url ?? roomUrl, target ?? '_self');
  }

  function onRoomClick(event: MouseEvent): void {
    // Leave the click to the browser, because these keys ask for a new tab or window.
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    void goToRoom();
  }
</script>

<div class={['shell', { fillsWindow }]}>
  {#if !isEmbedded}
    <header class={{ narrow: pageSize.isNarrow, tight: pageSize.isTight, short: pageSize.isShort }}>
      <!--
        The skip links are buttons, not anchors, because the fragment of the URL holds the room or
        the run.
      -->
      {#each listSkipTargets() as { label, element } (element)}
        <button class="skip visually-hidden" role="link" onclick={() => element.focus()}>
          {label}
        </button>
      {/each}
      <a class="brand" href={FRONT_URL} {target} translate="no">
        <Logo />
        <span class={{ 'visually-hidden': pageSize.isNarrow && status !== undefined }}>
          Tabkeeper
        </span>
      </a>
      {#if !isNavInMenu}
        <nav aria-label="Main">
          {#each PAGES as { name, label, href } (name)}
            <a
              href={isInRoom(name) ? undefined : href}
              {target}
              aria-current={name === page ? 'page' : undefined}
              onclick={name === 'room' && !isInRoom(name) ? onRoomClick : undefined}
              data-testid="to-{name}"
            >
              {label}
            </a>
          {/each}
        </nav>
      {/if}
      {@render status?.()}
      <div class="actions">
        {@render actions?.()}
        <SettingsMenu items={isNavInMenu ? [...navItems, ...menuItems] : menuItems} />
      </div>
    </header>
    {#if isRoomElsewhere}
      <div class="elsewhere">
        <Notice
          role="alert"
          ondismiss={() => (isRoomElsewhere = false)}
          data-testid="room-elsewhere"
        >
          Your room is running in another tab of this browser. Switch to that tab, or
          <a href={listRecentRooms()[0]?.url}>start another server here</a>.
        </Notice>
      </div>
    {/if}
  {/if}
  <main>
    {#if heading !== undefined}<h1 class="visually-hidden">{heading}</h1>{/if}
    {@render children()}
  </main>
</div>

<style>
  .elsewhere {
    position: fixed;
    z-index: 20;
    inset: 3.75rem var(--space-3) auto;
    max-width: 28rem;
    border-radius: 0.625rem;
    background: var(--surface);
    box-shadow: var(--shadow);
  }

  .elsewhere a {
    color: var(--accent);
    text-decoration: underline;
  }

  .shell,
  main {
    display: flex;
    flex-direction: column;
  }

  .shell {
    min-height: 100dvh;
  }

  .skip {
    min-height: 0;
    padding: 0;
    border: 0;
  }

  .skip:focus {
    z-index: 40;
    width: auto;
    height: var(--control-height);
    padding: 0 var(--space-3);
    clip-path: none;
    box-shadow: var(--shadow-lg);
  }

  .fillsWindow {
    height: 100dvh;
    /* A smaller window scrolls, which is better than squeezing every panel. */
    min-height: 18rem;
  }

  main {
    position: relative;
    flex: 1;
    min-height: 0;
  }

  header {
    display: flex;
    flex: none;
    gap: var(--space-2);
    align-items: center;
    height: 3.25rem;
    padding: 0 var(--space-4);
    border-bottom: 1px solid var(--border);
    background: var(--surface);
    white-space: nowrap;
  }

  .short {
    height: 2.75rem;
  }

  a {
    color: inherit;
    text-decoration: none;
  }

  .brand {
    display: flex;
    gap: var(--space-2);
    align-items: center;
    font-size: 1rem;
    font-weight: 700;
    letter-spacing: -0.02em;
  }

  header:not(.narrow) .brand {
    margin-right: auto;
  }

  header:not(.narrow) .actions {
    margin-left: 0;
  }

  nav {
    display: flex;
    flex: 1;
    gap: var(--space-1);
    margin-left: 0.875rem;
  }

  nav a {
    padding: 0.375rem 0.6875rem;
    border-radius: 0.4375rem;
    color: var(--text-muted);
    font-weight: 500;
  }

  .tight nav {
    gap: 0;
    margin-left: 0.25rem;
  }

  .tight nav a {
    padding-inline: 0.4375rem;
  }

  nav a:is(:hover, [aria-current]) {
    background: var(--surface-muted);
    color: var(--text);
  }

  .actions {
    display: flex;
    gap: var(--space-2);
    align-items: center;
    margin-left: auto;
  }

  .narrow {
    padding: 0 var(--space-2) 0 var(--space-3);
  }
</style>
