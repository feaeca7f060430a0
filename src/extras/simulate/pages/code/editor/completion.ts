/** Completes the client's methods, the importable modules and what a program receives. It goes by names, not types. */

import type { Completion, CompletionContext, CompletionResult } from '@codemirror/autocomplete';
import { localCompletionSource, typescriptLanguage } from '@codemirror/lang-javascript';
import { LanguageSupport, syntaxTree } from '@codemirror/language';
import { CreateMode } from '../../../../../core/wire/createModes.ts';
import { Perms } from '../../../../../core/wire/dataRecords.ts';
import { ErrorCode } from '../../../../../core/wire/errorCodes.ts';
import { AddWatchMode, EventType, WatcherType } from '../../../../../core/wire/watchTypes.ts';
import {
  type ApiEntries,
  CLIENT_EXPORTS,
  CLIENT_MEMBERS,
  OPERATIONS,
  RECIPES,
} from './apiEntries.ts';
import type { SyntaxNode } from './syntaxTree.ts';

const MODULES = new Map<string, ApiEntries>([
  ['tabkeeper/client', CLIENT_EXPORTS],
  ['tabkeeper/recipes', RECIPES],
]);
const CONSTANTS = new Map(
  Object.entries({ AddWatchMode, CreateMode, ErrorCode, EventType, Perms, WatcherType }),
);
const KEYWORDS = 'async await break catch const continue export function import return throw while';
const PROSE = /Comment$|^(Template)?String$/;

/**
 * Converts entries to completions. `sortText` keeps equally good matches in the order of `entries`, which starts with
 * the most useful.
 */
const describe = (entries: ApiEntries): Completion[] =>
  Object.entries(entries).map(([label, [detail, info]], index) => ({
    label,
    detail,
    info,
    sortText: String(index).padStart(3, '0'),
  }));

const plain = (labels: Iterable<string>): Completion[] => [...labels].map((label) => ({ label }));

/** The members of `zk`, or of a constant such as `CreateMode`. */
function membersOf(owner: string): Completion[] {
  if (owner === 'zk') return describe(CLIENT_MEMBERS);
  if (owner === 'Op') return describe(OPERATIONS);
  return plain(Object.keys(CONSTANTS.get(owner) ?? {}));
}

function findAncestor(node: SyntaxNode | null, name: string): SyntaxNode | null {
  return node === null || node.name === name ? node : findAncestor(node.parent, name);
}

/** The variables in scope, and the known names that the code has imported or received. */
function namesInUse(context: CompletionContext, received: ApiEntries): Completion[] {
  const { state, pos } = context;
  const words = new Set(
    state
      .sliceDoc(0, pos)
      .replace(/[\w$]*$/, '')
      .match(/[\w$]+/g),
  );
  const known = describe({ ...received, ...CLIENT_EXPORTS, ...RECIPES }).filter(({ label }) =>
    words.has(label),
  );
  const locals = (localCompletionSource(context)?.options ?? []).filter(
    (local) => !known.some(({ label }) => label === local.label),
  );
  return [...known, ...locals, ...plain(KEYWORDS.split(' '))];
}

export function complete(
  context: CompletionContext,
  received: ApiEntries,
): CompletionResult | null {
  const { state, pos, explicit } = context;
  const node = syntaxTree(state).resolveInner(pos, -1);
  const declaration = findAncestor(node, 'ImportDeclaration');
  if (declaration !== null && node.name === 'String') {
    return { from: node.from + 1, options: plain(MODULES.keys()) };
  }
  if (PROSE.test(node.name)) return null;

  const from = context.matchBefore(/[\w$]*/)?.from ?? pos;
  const offer = (options: Completion[]): CompletionResult => ({ from, options, validFor: /^\w*$/ });
  const [, owner] = /([\w$]*)\s*\??(?<!\.)\.\s*$/.exec(state.sliceDoc(0, from).slice(-80)) ?? [];
  if (owner !== undefined) return offer(membersOf(owner));
  if (from === pos && !explicit) return null;
  if (declaration !== null) {
    const text = state.sliceDoc(declaration.from, declaration.to);
    const named = [...MODULES].filter(([name]) => text.includes(name));
    return offer((named.length > 0 ? named : [...MODULES]).flatMap(([, all]) => describe(all)));
  }
  const isParameter = findAncestor(node, 'ObjectPattern')?.parent?.name === 'ParamList';
  if (isParameter) return offer(describe(received));
  return node.name === 'VariableDefinition' ? null : offer(namesInUse(context, received));
}

/** `received` is what the code's functions get as their argument. */
export const languageWithCompletion = (received: ApiEntries): LanguageSupport =>
  new LanguageSupport(
    typescriptLanguage,
    typescriptLanguage.data.of({
      autocomplete: (context: CompletionContext) => complete(context, received),
    }),
  );
