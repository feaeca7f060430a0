<!-- A CodeMirror editor for JavaScript and TypeScript. It fills the flex column that it is given. -->
<script lang="ts">
  import {
    acceptCompletion,
    autocompletion,
    closeBrackets,
    closeBracketsKeymap,
  } from '@codemirror/autocomplete';
  import {
    defaultKeymap,
    history,
    historyKeymap,
    indentWithTab,
    isolateHistory,
  } from '@codemirror/commands';
  import { bracketMatching, indentOnInput } from '@codemirror/language';
  import { EditorState, type Line } from '@codemirror/state';
  import * as View from '@codemirror/view';
  import { onMount } from 'svelte';
  import type { ApiEntries } from './apiEntries.ts';
  import { languageWithCompletion } from './completion.ts';
  import { type LineMark, lineMarks, setLineMarks } from './lineMarks.ts';
  import { editorTheme } from './theme.ts';

  interface Props {
    /** A change from outside replaces the text, and can be undone. */
    code: string;
    label: string;
    testid: string;
    /** Without this callback, the editor is read-only. */
    onchange?: (code: string) => void;
    /** Called for Ctrl+Enter, and on a Mac also for ⌘Enter. */
    onsubmit?: () => void;
    /** What the code's functions receive, for completion. */
    received?: ApiEntries;
    marks?: readonly LineMark[];
  }

  const { code, label, testid, onchange, onsubmit, received = {}, marks = [] }: Props = $props();
  const { EditorView } = View;
  const helpId = $props.id();

  let parent: HTMLElement;
  let view: View.EditorView | undefined = $state.raw();

  function submit(): boolean {
    onsubmit?.();
    return true;
  }

  const editing = () => [
    history(),
    indentOnInput(),
    bracketMatching(),
    closeBrackets(),
    autocompletion({ icons: false }),
    View.highlightActiveLineGutter(),
    View.keymap.of([
      { key: 'Mod-Enter', run: submit },
      { mac: 'Ctrl-Enter', run: submit },
      { key: 'Tab', run: acceptCompletion },
      ...closeBracketsKeymap,
      ...defaultKeymap,
      ...historyKeymap,
      indentWithTab,
    ]),
    EditorView.contentAttributes.of({ 'aria-describedby': helpId }),
    EditorView.updateListener.of(({ docChanged, state }) => {
      if (docChanged) onchange?.(state.doc.toString());
    }),
  ];

  onMount(() => {
    view = new EditorView({
      parent,
      doc: code,
      extensions: [
        View.lineNumbers(),
        // Code from a link must not hide anything in invisible characters or beyond the right edge.
        View.highlightSpecialChars(),
        EditorView.lineWrapping,
        EditorView.contentAttributes.of({
          'aria-label': label,
          'data-testid': testid,
          tabindex: '0',
        }),
        languageWithCompletion(received),
        lineMarks,
        editorTheme,
        onchange === undefined ? EditorState.readOnly.of(true) : editing(),
      ],
    });
    return () => view?.destroy();
  });

  $effect(() => {
    if (view === undefined || view.state.doc.toString() === code) return;
    const changes = { from: 0, to: view.state.doc.length, insert: code };
    view.dispatch({ changes, annotations: isolateHistory.of('full') });
  });

  $effect(() => view?.dispatch({ effects: setLineMarks.of(marks) }));

  const findLine = (line: number): Line | undefined =>
    view !== undefined && line >= 1 && line <= view.state.doc.lines
      ? view.state.doc.line(line)
      : undefined;

  /** Scrolls the editor to the line. `scrollIntoView` would also scroll a phone's tab strip to the editor. */
  export function showLine(line: number): void {
    const from = findLine(line)?.from;
    if (from === undefined) return;
    view?.requestMeasure({
      read: (editor) => {
        const { top, bottom } = editor.lineBlockAt(from);
        const { scrollTop, clientHeight } = editor.scrollDOM;
        const margin = 2 * editor.defaultLineHeight;
        return Math.min(top - margin, Math.max(scrollTop, bottom + margin - clientHeight));
      },
      write: (scrollTop, editor) => (editor.scrollDOM.scrollTop = scrollTop),
    });
  }

  /** Puts the cursor at the start of the line's code. */
  export function focusLine(line: number): void {
    const found = findLine(line);
    if (found === undefined) return;
    view?.dispatch({ selection: { anchor: found.to - found.text.trimStart().length } });
    view?.focus();
  }
</script>

<div class="editor" bind:this={parent} translate="no"></div>
<span id={helpId} hidden>Tab indents. To leave the editor, press Escape and then Tab.</span>

<style>
  .editor {
    flex: 1;
    min-height: 0;
  }
</style>
