<!--
  Tabs whose panels lie side by side in a scroll-snap strip. The selected tab follows the scroll position, so a swipe
  or a test that scrolls an element into view also switches tabs.
-->
<script lang="ts">
  import { Tabs } from 'bits-ui';
  import type { Snippet } from 'svelte';
  import { SvelteSet } from 'svelte/reactivity';
  import type { Tab } from './tab.ts';
  import { muteLiveRegions } from './muteLiveRegions.ts';

  interface Props {
    label: string;
    tabs: readonly Tab[];
    /** The id of the selected tab. The first tab stands in for an unknown id. */
    active?: string | undefined;
    /** Called when the user presses a tab. */
    onpick?: (() => void) | undefined;
    /** A button after the tabs. */
    action?: Snippet;
  }

  let { label, tabs, active = $bindable(), onpick, action }: Props = $props();
  const uid = $props.id();

  let strip: HTMLElement;
  let stripWidth = $state(0);
  const shownIds = new SvelteSet<string>();
  /** Unselected panels are inert only while Tab is held down, because test scripts must be able to click in them. */
  let skippedIds: readonly string[] = $state.raw([]);

  const index = $derived(
    Math.max(
      0,
      tabs.findIndex(({ id }) => id === active),
    ),
  );
  const selectedId = $derived(tabs[index]?.id ?? '');
  const scrolledIndex = (): number =>
    Math.round(strip.scrollLeft / strip.getBoundingClientRect().width);

  function followScroll({ currentTarget }: Event): void {
    // A resize can remove the strip while its scroll event is still pending.
    if (currentTarget !== strip) return;
    // A strip that was hidden returns at its old offset, which at a new width belongs to another panel.
    if (strip.clientWidth !== stripWidth) return;
    const tab = tabs[scrolledIndex()];
    if (tab !== undefined) active = tab.id;
  }

  function skipOtherPanels({ key }: KeyboardEvent): void {
    if (key !== 'Tab') return;
    // The selection follows a new focus only after the next scroll event.
    const hasFocus = (at: number): boolean => strip.children[at]?.matches(':focus-within') === true;
    skippedIds = tabs.filter((_, at) => at !== index && !hasFocus(at)).map(({ id }) => id);
  }

  function stopSkipping(): void {
    if (skippedIds.length > 0) skippedIds = [];
  }

  $effect(() => {
    shownIds.add(selectedId);
    // A swipe has already scrolled there, and must not be interrupted.
    if (stripWidth > 0 && scrolledIndex() !== index) strip.scrollLeft = index * stripWidth;
    const button = document.getElementById(`${uid}-tab-${selectedId}`);
    const list = button?.parentElement;
    if (button && list) list.scrollLeft = button.offsetLeft - list.clientWidth / 2;
  });
</script>

<svelte:window
  onkeydowncapture={skipOtherPanels}
  onkeyupcapture={stopSkipping}
  onblur={stopSkipping}
/>

<Tabs.Root bind:value={() => selectedId, (id) => (active = id)}>
  {#snippet child({ props })}
    <div {...props} class="tabs">
      <div class="bar">
        <!-- First, so that the Tab key leads from a tab straight into its panel. -->
        {@render action?.()}
        <Tabs.List aria-label={label}>
          {#each tabs as { id, label: name } (id)}
            <Tabs.Trigger
              value={id}
              onclick={() => onpick?.()}
              id="{uid}-tab-{id}"
              aria-controls="{uid}-panel-{id}"
              data-testid="tab-{id}"
            >
              {name}
            </Tabs.Trigger>
          {/each}
        </Tabs.List>
      </div>
      <div class="strip" bind:this={strip} bind:clientWidth={stripWidth} onscroll={followScroll}>
        {#each tabs as { id, content, isLazy } (id)}
          <div
            role="tabpanel"
            id="{uid}-panel-{id}"
            aria-labelledby="{uid}-tab-{id}"
            inert={skippedIds.includes(id)}
            {@attach id !== selectedId && muteLiveRegions}
          >
            {#if isLazy !== true || shownIds.has(id)}{@render content(id === selectedId)}{/if}
          </div>
        {/each}
      </div>
    </div>
  {/snippet}
</Tabs.Root>

<style>
  .tabs {
    display: flex;
    flex: 1;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
  }

  .bar {
    display: flex;
    flex: none;
    flex-direction: row-reverse;
    align-items: center;
    padding-right: var(--space-2);
    box-shadow: inset 0 -1px var(--border);
  }

  .bar > :global([role='tablist']) {
    position: relative;
    display: flex;
    flex: 1;
    padding-left: var(--space-2);
    overflow-x: auto;
    container-type: inline-size;
    scrollbar-width: none;
  }

  .bar > :global([role='tablist'] > button) {
    flex: none;
    height: 2.75rem;
    padding: 0 0.5625rem;
    border: 0;
    border-radius: 0;
    outline-offset: -2px;
    background: none;
    box-shadow: none;
    color: var(--text-muted);
  }

  /* Six tabs fit on a phone only if they shrink with the strip. */
  .bar > :global([role='tablist']:has(> :nth-child(6)) > button) {
    padding-inline: clamp(0.25rem, 9cqw - 1.7rem, 0.5625rem);
    font-size: clamp(var(--text-xs), 3.9cqw, var(--text-md));
  }

  /* Seven shrink sooner. */
  .bar > :global([role='tablist']:has(> :nth-child(7)) > button) {
    padding-inline: clamp(0.25rem, 7cqw - 1.5rem, 0.5625rem);
    font-size: clamp(var(--text-xs), 3.45cqw, var(--text-md));
  }

  .bar > :global([role='tablist'] > :is(:hover, [aria-selected='true'])) {
    color: var(--text);
  }

  .bar > :global([role='tablist'] > [aria-selected='true']) {
    box-shadow: inset 0 -2px var(--accent);
  }

  .strip {
    display: flex;
    flex: 1;
    min-height: 0;
    overflow: auto hidden;
    overscroll-behavior-x: contain;
    scroll-snap-type: x mandatory;
    scrollbar-width: none;
  }

  [role='tabpanel'] {
    position: relative;
    display: flex;
    flex: 0 0 100%;
    flex-direction: column;
    min-width: 0;
    overflow: hidden auto;
    container-type: inline-size;
    scroll-snap-align: start;
    scroll-snap-stop: always;
  }
</style>
