<!-- The room's Console tab: zkCli in a small terminal, with tab completion and history. -->
<script lang="ts">
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import CornerDownLeft from '@lucide/svelte/icons/corner-down-left';
  import { onDestroy } from 'svelte';
  import { escapeControls } from '../../../core/base/userText.ts';
  import IconButton from '../../base/design/IconButton.svelte';
  import WorkBar from '../../base/scheduling/WorkBar.svelte';
  import { WorkState } from '../../base/scheduling/work.svelte.ts';
  import { pastedLines } from './commandLine.ts';
  import { ConsoleSession } from './console.ts';
  import { type ConsoleServer, roomConsole } from './roomConsole.ts';
  import { Scrollback } from './scrollback.svelte.ts';

  interface Props {
    server: ConsoleServer;
  }

  const { server }: Props = $props();

  /** Most commands finish sooner, and a progress bar would only flicker. */
  const PROGRESS_DELAY_MS = 300;
  /** Characters of the command shown beside its progress. */
  const LABEL_LENGTH = 40;
  const MAX_SHOWN_COMPLETIONS = 200;
  const EXAMPLES = [
    ['ls /', 'List a znode’s children'],
    ['create /greeting hello', 'Create a znode'],
    ['get -w /greeting', 'Read it and set a watch'],
    ['4lw srvr all', 'Ask every server for its status'],
    ['connect tab-2:2181', 'Switch to another server'],
    ['help', 'List all commands'],
  ] as const;

  const scrollback = new Scrollback();
  let typed = $state('');
  let completions: readonly string[] = $state.raw([]);
  /** The position in the history. Past its end is the line being typed. */
  let historyIndex = Infinity;
  /** On this line Tab has nothing to complete, so it moves the focus as usual. */
  let lineWithoutCompletion: string | null = null;
  /** The line for which `completions` were last listed. */
  let listedFor: string | null = null;
  let log: HTMLElement;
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
    if (scrollback.blocks.length > 0) log.scrollTo({ top: log.scrollHeight });
  });

  const labelOf = (line: string): string =>
    line.length <= LABEL_LENGTH ? line : `${line.slice(0, LABEL_LENGTH)} …`;

  // The page's server never changes.
  // svelte-ignore state_referenced_locally
  const session = new ConsoleSession(roomConsole(server), {
    print: (text) => scrollback.add('stdout', text),
    printStderr: (text) => scrollback.add('stderr', text),
    printState: (text) => scrollback.add('stderr', text),
    fail: (text) => scrollback.add('error', text),
    explain: (text) => scrollback.add('stderr', text),
    typed: (text) => scrollback.add('command', text),
    quit: () => scrollback.clear(),
    work: (line, task) => work.run(labelOf(line), null, task),
  });
  onDestroy(() => void session.end());

  async function run(lines: readonly string[]): Promise<void> {
    typed = '';
    completions = [];
    historyIndex = Infinity;
    await Promise.all(lines.map((line) => session.run(line)));
  }

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    await run([typed]);
  }

  function focusPrompt(): void {
    if (document.getSelection()?.isCollapsed !== false) input.focus();
  }

  /** Runs several pasted lines as a terminal would, together with the text around the cursor. */
  async function paste(event: ClipboardEvent): Promise<void> {
    const [start, end] = [input.selectionStart ?? 0, input.selectionEnd ?? 0];
    const pasted = event.clipboardData?.getData('text/plain') ?? '';
    const lines = pastedLines(typed.slice(0, start) + pasted + typed.slice(end));
    if (lines === null) return;
    event.preventDefault();
    await run(lines);
  }

  async function complete(): Promise<void> {
    const line = typed;
    lineWithoutCompletion = line;
    const found = await session.complete(line);
    // Drop the completions if the user has typed more in the meantime.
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

<!-- A click on the empty part of the terminal focuses the prompt, which the keyboard reaches anyway. -->
<!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_static_element_interactions -->
<div class="terminal always-dark" onclick={focusPrompt}>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_no_noninteractive_element_interactions (it scrolls, and Ctrl+C works here too) -->
  <div
    bind:this={log}
    class="scroll"
    role="log"
    tabindex="0"
    aria-label="Console output"
    data-testid="console-output"
    onkeydown={interrupt}
  >
    {#if scrollback.droppedCount > 0}
      <p class="muted">{scrollback.droppedCount} earlier lines were dropped.</p>
    {/if}
    {#each scrollback.blocks as { key, kind, lines } (key)}
      <pre class={kind} translate="no">{lines.map((line) => `${line}\n`).join('')}</pre>
    {:else}
      <p class="muted">
        This is zkCli, ZooKeeper’s command line. Tab completes commands and paths.
      </p>
      <dl>
        {#each EXAMPLES as [command, meaning] (command)}
          <dt>
            <button class="link mono" translate="no" onclick={() => (typed = command)}>
              {command}
            </button>
          </dt>
          <dd class="muted">{meaning}</dd>
        {/each}
      </dl>
    {/each}
  </div>
  {#if completions.length > 0}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex (it scrolls, so the keyboard must reach it) -->
    <p
      class="completions mono muted"
      role="status"
      tabindex="0"
      translate="no"
      data-testid="console-offers"
    >
      {completions
        .slice(0, MAX_SHOWN_COMPLETIONS)
        .map((completion) => escapeControls(completion.trim().split(/\s+/).at(-1) ?? ''))
        .join('  ')}
      {#if completions.length > MAX_SHOWN_COMPLETIONS}
        … and {completions.length - MAX_SHOWN_COMPLETIONS} more
      {/if}
    </p>
  {/if}
  {#if showsProgress}
    <div class="progress">
      <WorkBar {work} oncancel={() => input.focus()} />
    </div>
  {/if}
  <form onsubmit={submit}>
    <ChevronRight />
    <input
      bind:this={input}
      class="mono"
      bind:value={typed}
      onkeydown={onKey}
      onpaste={paste}
      aria-label="Command"
      placeholder="Type a command"
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"
      enterkeyhint="send"
      data-testid="console-line"
    />
    <IconButton type="submit" icon={CornerDownLeft} label="Run" />
  </form>
</div>

<style>
  .terminal {
    display: flex;
    flex: 1;
    flex-direction: column;
    min-height: 0;
    background: var(--bg);
    color: var(--text);
    font-size: var(--text-sm);
  }

  .scroll {
    padding: var(--space-3) 0.875rem;
    outline-offset: -2px;
    overflow-wrap: anywhere;
  }

  pre {
    font-size: 0.75rem;
    line-height: 1.55;
    white-space: pre-wrap;
  }

  .command {
    color: var(--accent);
  }

  pre + .command {
    margin-top: 0.375rem;
  }

  .stderr {
    color: var(--text-muted);
  }

  dl {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--space-2) var(--space-4);
    margin-top: var(--space-3);
  }

  .completions,
  .progress {
    flex: none;
    max-height: 30%;
    padding: var(--space-1) 0.875rem;
    overflow-y: auto;
    overflow-wrap: anywhere;
  }

  form {
    display: flex;
    align-items: center;
    padding: 0.375rem var(--space-2) 0.375rem 0.625rem;
    border-top: 1px solid var(--border);
  }

  form:has(input:focus) {
    border-color: var(--accent);
    background: var(--surface);
  }

  form > :global(svg) {
    color: var(--accent);
  }

  input {
    padding-inline: var(--space-1);
    border: 0;
    outline: none;
    background: none;
    font-size: inherit;
  }
</style>
