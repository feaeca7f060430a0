<!-- zkCli in the page: a command line with its output, completion by Tab, and a history by the arrow keys. -->
<script lang="ts">
  import { onDestroy } from 'svelte';
  import { isComposing } from '../util/composing.ts';
  import WorkBar from '../scheduling/WorkBar.svelte';
  import { WorkState } from '../scheduling/work.svelte.ts';
  import { ConsoleSession } from './console.ts';
  import { pastedLines } from './pastedLines.ts';
  import { type ConsoleServer, roomConsole } from './roomConsole.ts';
  import { ShownLines } from './shownLines.svelte.ts';

  interface Props {
    server: ConsoleServer;
  }

  const { server }: Props = $props();

  /** Delay before the progress bar appears. Most commands are done sooner, and it would only flicker. */
  const PROGRESS_DELAY_MS = 300;
  /** Characters of the command shown beside its progress. */
  const LABEL_LENGTH = 40;
  /** Maximum number of completions listed. Typing one more letter shortens a longer list. */
  const MAX_SHOWN_COMPLETIONS = 200;

  const shown = new ShownLines();
  let typed = $state('');
  let completions: readonly string[] = $state.raw([]);
  /** The history line that the arrow keys have reached. Beyond the last one is the line being typed. */
  let historyIndex = Infinity;
  /** The line that cannot be completed further, or not yet. There Tab moves the focus, as elsewhere in the page. */
  let lineWithoutCompletion: string | null = null;
  /** The line for which `completions` were last listed. */
  let listedFor: string | null = null;
  let output: HTMLElement;
  let input: HTMLInputElement;

  const work = new WorkState();
  const isRunning = $derived(work.running !== null);
  let showsProgress = $state(false);
  $effect(() => {
    if (!isRunning) return;
    const timer = setTimeout(() => (showsProgress = true), PROGRESS_DELAY_MS);
    return () => {
      clearTimeout(timer);
      showsProgress = false;
    };
  });

  $effect(() => {
    if (shown.blocks.length > 0) output.scrollTo({ top: output.scrollHeight });
  });

  const labelOf = (line: string): string =>
    line.length <= LABEL_LENGTH ? line : `${line.slice(0, LABEL_LENGTH)} …`;

  // The page's server never changes.
  // svelte-ignore state_referenced_locally
  const session = new ConsoleSession(roomConsole(server), {
    print: (text) => shown.add('printed', text),
    printStderr: (text) => shown.add('note', text),
    fail: (text) => shown.add('failure', text),
    typed: (text) => shown.add('typed', text),
    quit: () => shown.clear(),
    work: (line, task) => work.run(labelOf(line), null, task),
  });
  onDestroy(() => void session.end());

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const line = typed;
    typed = '';
    completions = [];
    historyIndex = Infinity;
    await session.run(line);
  }

  /**
   * Runs pasted lines as in a terminal. Text before the cursor becomes part of the first line, text after it of the
   * last.
   */
  async function paste(event: ClipboardEvent): Promise<void> {
    const [start, end] = [input.selectionStart ?? 0, input.selectionEnd ?? 0];
    const pasted = event.clipboardData?.getData('text/plain') ?? '';
    const lines = pastedLines(typed.slice(0, start) + pasted + typed.slice(end));
    if (lines === null) return;
    event.preventDefault();
    typed = '';
    completions = [];
    historyIndex = Infinity;
    await Promise.all(lines.map((line) => session.run(line)));
  }

  async function complete(): Promise<void> {
    const line = typed;
    lineWithoutCompletion = line;
    const found = await session.complete(line);
    // Outdated if the user has typed on.
    if (typed !== line) return;
    // The completions are sorted, so what the first and the last have in common is common to all.
    const [first = typed, last = first] = [found[0], found.at(-1)];
    let sharedLength = 0;
    while (sharedLength < first.length && first[sharedLength] === last[sharedLength]) {
      sharedLength += 1;
    }
    if (sharedLength > typed.length) typed = first.slice(0, sharedLength);
    completions = found.length > 1 ? found : [];
    const isNewList = completions.length > 0 && listedFor !== typed;
    if (typed !== line || isNewList) lineWithoutCompletion = null;
    listedFor = typed;
  }

  /** Ctrl+C copies selected text. Without a selection it cancels the running command, as in a terminal. */
  function interrupt(event: KeyboardEvent): void {
    const isCopying =
      event.target === input
        ? input.selectionStart !== input.selectionEnd
        : document.getSelection()?.isCollapsed === false;
    if (!event.ctrlKey || event.key !== 'c' || isCopying || !isRunning) return;
    event.preventDefault();
    work.cancel();
  }

  function onKey(event: KeyboardEvent): void {
    if (isComposing(event)) return;
    interrupt(event);
    const completes = typed !== '' && typed !== lineWithoutCompletion;
    if (event.key === 'Tab' && !event.shiftKey && completes) {
      event.preventDefault();
      void complete();
    } else if (event.key === 'ArrowUp' || event.key === 'ArrowDown') {
      event.preventDefault();
      const step = event.key === 'ArrowUp' ? -1 : 1;
      const last = session.history.length;
      historyIndex = Math.min(last, Math.max(0, Math.min(historyIndex, last) + step));
      typed = session.history[historyIndex] ?? '';
    }
  }
</script>

<section class="card" aria-labelledby="console">
  <h2 id="console">Console</h2>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_no_noninteractive_element_interactions (a region that scrolls must be reachable by keyboard, and Ctrl+C works there too) -->
  <div
    bind:this={output}
    class="mono output"
    role="log"
    tabindex="0"
    aria-labelledby="console"
    data-testid="console-output"
    onkeydown={interrupt}
  >
    {#if shown.droppedCount > 0}
      <div class="muted">{shown.droppedCount} earlier lines are not kept.</div>
    {/if}
    {#each shown.blocks as { key, kind, lines } (key)}
      <div class={kind}>{lines.map((line) => `${line}\n`).join('')}</div>
    {:else}
      <div class="muted">
        The commands of zkCli, such as <code>ls /</code> or <code>create -e -s /n- data</code>.
        <code>help</code> lists them. Tab completes commands and paths, and goes on where it has
        nothing to add. <code>4lw stat all</code> asks every server a four-letter word, and
        <code>connect tab-2:2181</code> moves to another server.
      </div>
    {/each}
  </div>
  {#if completions.length > 0}
    <p class="mono muted" role="status" data-testid="console-offers">
      {completions
        .slice(0, MAX_SHOWN_COMPLETIONS)
        .map((completion) => completion.trim().split(/\s+/).at(-1))
        .join('  ')}
      {#if completions.length > MAX_SHOWN_COMPLETIONS}
        … and {completions.length - MAX_SHOWN_COMPLETIONS} more
      {/if}
    </p>
  {/if}
  <form class="row" onsubmit={submit}>
    <label class="visually-hidden" for="console-line">Command</label>
    <input
      bind:this={input}
      id="console-line"
      class="mono"
      bind:value={typed}
      onkeydown={onKey}
      onpaste={paste}
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"
      data-testid="console-line"
    />
    <button>Run</button>
  </form>
  {#if showsProgress}
    <WorkBar {work} oncancel={() => input.focus()} />
  {/if}
</section>

<style>
  section {
    display: grid;
    gap: var(--space-2);
  }

  .output {
    height: 16rem;
    padding: var(--space-2);
    overflow: auto;
    border-radius: var(--radius);
    background: var(--bg);
    font-size: var(--text-sm);
    overflow-wrap: anywhere;
  }

  /* Hints of the page, which are not console output. */
  .output > :not(.muted) {
    white-space: pre-wrap;
  }

  .typed {
    font-weight: 700;
  }

  .note {
    color: var(--text-muted);
  }

  .failure {
    color: var(--danger);
  }

  input {
    flex: 1;
  }
</style>
