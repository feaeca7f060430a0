/** The editor's look, from the design tokens. */

import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { EditorView } from '@codemirror/view';
import { tags } from '@lezer/highlight';

const SYNTAX = HighlightStyle.define([
  { tag: [tags.keyword, tags.bool, tags.null], color: 'var(--looking)' },
  { tag: [tags.string, tags.special(tags.string), tags.regexp], color: 'var(--follower)' },
  { tag: tags.number, color: 'var(--leader)' },
  { tag: [tags.typeName, tags.className], color: 'var(--observer)' },
  { tag: tags.comment, color: 'var(--text-muted)' },
  {
    tag: [
      tags.function(tags.variableName),
      tags.function(tags.propertyName),
      tags.function(tags.definition(tags.variableName)),
    ],
    color: 'var(--accent)',
  },
]);

const LAYOUT = EditorView.theme({
  '&': { height: '100%', fontSize: 'var(--text-sm)' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': {
    fontFamily: 'var(--font-mono)',
    fontVariantLigatures: 'none',
    lineHeight: '1.6',
  },
  '.cm-content': { padding: 'var(--space-2) 0', caretColor: 'var(--text)' },
  // A line that wraps continues with an indent.
  '.cm-line': { padding: '0 var(--space-2) 0 calc(var(--space-2) + 6ch)', textIndent: '-6ch' },
  '.cm-gutters': { border: 'none', background: 'var(--surface)', color: 'var(--text-muted)' },
  '.cm-lineNumbers .cm-gutterElement': { minWidth: '2.375rem', padding: '0 0.375rem 0 0' },
  '.cm-activeLineGutter': { background: 'none' },
  '&.cm-focused .cm-activeLineGutter': { color: 'var(--text)', fontWeight: '700' },
  '&.cm-focused .cm-matchingBracket': { background: 'var(--border)' },
  '&.cm-focused .cm-nonmatchingBracket': { background: 'var(--danger-soft)' },
  '.cm-specialChar': { color: 'var(--danger)' },
  '.waiting': { background: 'var(--accent-soft)' },
  '.failed': { background: 'var(--danger-soft)' },
  // The clients' names are drawn after a line's code, but take no space. Otherwise lines would wrap and move during
  // playback.
  '.cm-line[data-clients]': { overflowX: 'clip' },
  '.cm-line[data-clients]:hover::after': { opacity: '0.15' },
  '.cm-line[data-clients]::after': {
    content: 'attr(data-clients)',
    display: 'inline-block',
    position: 'sticky',
    right: 'var(--space-1)',
    margin: '0 -100vw 0 var(--space-2)',
    textIndent: '0',
    whiteSpace: 'nowrap',
    padding: '0 0.4375rem',
    borderRadius: '0.625rem',
    background: 'var(--accent)',
    color: 'var(--on-accent)',
    font: '600 var(--text-xs) / 1.45 var(--font-sans)',
  },
  '.cm-line.failed[data-clients]::after': { background: 'var(--danger)' },
  '.cm-tooltip': {
    border: '1px solid var(--border)',
    borderRadius: 'var(--radius)',
    background: 'var(--surface)',
    boxShadow: 'var(--shadow-lg)',
  },
  '.cm-tooltip.cm-tooltip-autocomplete > ul': {
    maxWidth: 'min(26rem, 90vw)',
    maxHeight: '13rem',
    padding: 'var(--space-1)',
    fontFamily: 'var(--font-mono)',
    '& > li': { padding: '0.1875rem var(--space-2)', borderRadius: '0.3125rem' },
    '& > li[aria-selected]': { background: 'var(--accent-soft)', color: 'var(--text)' },
  },
  '.cm-completionMatchedText': { color: 'var(--accent)', textDecoration: 'none' },
  '.cm-completionDetail': { marginLeft: '0', color: 'var(--text-muted)', fontStyle: 'normal' },
  '.cm-tooltip.cm-completionInfo': { width: '16rem', padding: 'var(--space-2) var(--space-3)' },
  // Safari on iOS zooms the page when a field with text below 16 px gets the focus.
  '@media (pointer: coarse)': { '&.cm-focused .cm-scroller': { fontSize: 'max(1em, 16px)' } },
});

export const editorTheme = [LAYOUT, syntaxHighlighting(SYNTAX)];
