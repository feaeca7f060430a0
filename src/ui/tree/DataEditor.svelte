<!-- Shows and edits a node's data as text, JSON, hex or gzipped text. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import {
    CONTENT_VIEWS,
    type ContentView,
    problemWith,
    type Read,
    readContent,
    viewedAs,
    viewFor,
    writeContent,
  } from '../znodes/contentViews.ts';
  import { sameBytes } from './subtreeFile.ts';
  import type { SelectedNode } from './treeState.svelte.ts';

  interface Props {
    node: SelectedNode;
    disabled: boolean;
    onsave: (data: Uint8Array) => Promise<boolean>;
  }

  const { node, disabled, onsave }: Props = $props();

  /** Longer text is cut at first, since it would block the page for seconds, and with it its links and its session. */
  const MAX_SHOWN_LENGTH = 100_000;
  const NAMES = { text: 'Text', json: 'JSON', hex: 'Hex', gzip: 'Gzip' } as const;

  let chosen = $state.raw<{ readonly path: string; readonly view: ContentView } | null>(null);
  /** The node as it was when the draft was started. */
  let base = $state.raw(untrack(() => node));
  let read = $state.raw<Read>({ ok: true, text: '' });
  /** The node whose data is shown in full on request. */
  let uncutPath: string | null = $state(null);
  let draft = $state('');
  /** Why the draft cannot be converted to the chosen view. */
  let refusal: string | null = $state(null);
  /** Identifies the node, its version and the view that are shown. */
  let shown = '';
  /** The draft from the previous view, converted to the new one. */
  let convertedDraft: string | null = null;
  /** The bytes that this editor saved last. */
  let saved: Uint8Array | null = null;

  const data = $derived(base.data ?? new Uint8Array());
  const view = $derived(chosen?.path === base.path ? chosen.view : viewFor(data));
  const isPart = $derived(
    read.ok && read.text.length > MAX_SHOWN_LENGTH && uncutPath !== base.path,
  );
  const problem = $derived.by(() => {
    if (!read.ok) return read.reason;
    return isPart ? null : problemWith(view, draft);
  });
  const changed = $derived(read.ok && !isPart && draft !== read.text);
  const isOvertaken = $derived(
    changed && node.path === base.path && node.stat.mzxid !== base.stat.mzxid,
  );

  // Newly read data replaces the draft, unless the user is editing the same node. Data saved here is no conflict.
  $effect(() => {
    const isOwn = saved !== null && sameBytes(saved, node.data);
    if (changed && node.path === untrack(() => base.path) && !isOwn) return;
    base = node;
    saved = null;
  });

  $effect(() => {
    const identity = `${base.path} ${base.stat.mzxid} ${view}`;
    if (identity === shown) return;
    shown = identity;
    const converted = convertedDraft;
    convertedDraft = null;
    refusal = null;
    void readContent(view, data).then((result) => {
      if (identity !== shown) return;
      // The draft can fit a view that the node's own data does not fit.
      read = converted === null || result.ok ? result : { ok: true, text: '' };
      draft = converted ?? textOf(result);
    });
  });

  const textOf = (result: Read): string => {
    if (!result.ok) return '';
    return uncutPath === base.path ? result.text : result.text.slice(0, MAX_SHOWN_LENGTH);
  };

  async function choose(next: ContentView): Promise<void> {
    if (changed && next !== view) {
      const converted = await viewedAs(next, view, draft, data);
      refusal = converted.ok ? null : converted.reason;
      if (!converted.ok) return;
      convertedDraft = converted.text;
    }
    chosen = { path: base.path, view: next };
  }

  function discard(): void {
    draft = textOf(read);
    base = node;
  }

  function showAll(): void {
    uncutPath = base.path;
    draft = textOf(read);
  }

  async function save(): Promise<void> {
    const written = await writeContent(view, draft, data);
    if (!written.ok) {
      read = written;
      return;
    }
    saved = written.bytes;
    await onsave(written.bytes);
  }
</script>

<div class="row head">
  <label for="data" class="muted">Data</label>
  <div class="row views" role="group" aria-label="How the data is shown">
    {#each CONTENT_VIEWS as each (each)}
      <button
        aria-pressed={each === view}
        onclick={() => void choose(each)}
        data-testid="view-{each}"
      >
        {NAMES[each]}
      </button>
    {/each}
  </div>
</div>
<textarea
  id="data"
  rows="5"
  class="mono"
  spellcheck="false"
  bind:value={draft}
  disabled={disabled || !read.ok}
  readonly={isPart}
  aria-invalid={problem !== null}
  aria-describedby="data-problem"
  data-testid="data"></textarea>
<div class="row">
  <button
    class="primary"
    disabled={disabled || node.isGone || !changed || problem !== null}
    onclick={save}
    data-testid="save"
  >
    {isOvertaken ? 'Save over it' : 'Save'}
  </button>
  {#if isPart}
    <span data-testid="data-part">Only the beginning is shown.</span>
    <button onclick={showAll}>Show all of it</button>
  {/if}
  {#if changed}
    <button onclick={discard}>Drop my changes</button>
  {/if}
  <span id="data-problem" class="problem" role="status" data-testid="data-problem">
    {refusal ?? problem ?? ''}
  </span>
</div>
{#if changed && node.isGone}
  <p role="status" class="muted" data-testid="unsavable">
    What you typed cannot be saved while there is no such node, but you can copy it.
  </p>
{:else if isOvertaken}
  <p role="status" class="muted" data-testid="overtaken">
    Somebody has changed this node since you began. Drop your changes to see what is there now.
  </p>
{/if}

<style>
  .head {
    justify-content: space-between;
  }

  .views {
    gap: 0;
  }

  .views button {
    padding: var(--space-1) var(--space-3);
    border-radius: 0;
    font-size: var(--text-sm);
  }

  .views button[aria-pressed='true'] {
    background: var(--accent);
    color: var(--on-accent);
  }

  textarea {
    resize: vertical;
  }

  .problem {
    font-size: var(--text-sm);
    overflow-wrap: anywhere;
  }
</style>
