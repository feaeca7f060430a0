/**
 * Keeps live text up to date while the browser translates the page.
 *
 * Chrome and Edge replace each text node with `<font>` elements. WebKit removes all nodes of a paragraph, including
 * Svelte's anchors, and then inserts its elements again with new text nodes. Svelte keeps updating the original nodes,
 * so the page would show the old text forever. This puts the originals back, empty, beside their translation. When
 * Svelte changes or removes one, the translation is removed, and the browser translates the new text.
 */

import { findReplacedRuns, type ReplacedRun } from './replacedRuns.ts';

interface Translation {
  /** The page's own nodes, each text node with the text that it had. */
  readonly originals: Map<Node, string | null>;
  readonly replacements: Set<Node>;
}

const isFont = (node: Node): boolean => node.nodeName === 'FONT';
const isWording = (node: Node): boolean =>
  isFont(node) || (node instanceof Text && node.data.trim() !== '');
const isLost = (node: Node): boolean => node.parentNode === null;
const remove = (node: Node): void => void node.parentNode?.removeChild(node);

const listReplacements = ({ before, after }: ReplacedRun): Node[] =>
  after.filter((node) => !before.includes(node) && (isFont(node) || node instanceof Text));

function isTranslated(run: ReplacedRun, records: readonly MutationRecord[]): boolean {
  const lost = run.before.filter((node) => isLost(node) && isWording(node));
  const added = listReplacements(run).filter(isWording);
  if (lost.length === 0 || added.length === 0) return false;
  if ([...lost, ...added].some(isFont)) return true;
  // Tell a translator from Svelte by the order of the changes. When Svelte swaps one text for
  // another, it inserts the new text before it removes the old one.
  const findFirst = (list: 'addedNodes' | 'removedNodes', nodes: readonly Node[]): number =>
    records.findIndex((record) => [...record[list]].some((node) => nodes.includes(node)));
  return findFirst('removedNodes', lost) <= findFirst('addedNodes', added);
}

function findTranslatedRuns(records: readonly MutationRecord[]): ReplacedRun[] {
  const byParent = new Map<Node, MutationRecord[]>();
  for (const { target, removedNodes } of records) {
    // Skip editable content, because an editor manages its own text.
    if (
      removedNodes.length > 0 &&
      target instanceof Element &&
      target.closest('[contenteditable]') === null
    )
      byParent.set(target, []);
  }
  for (const record of records) byParent.get(record.target)?.push(record);
  const translated = [...byParent]
    .filter(([, own]) => own.some(({ removedNodes }) => [...removedNodes].some(isWording)))
    .flatMap(([parent, own]) =>
      findReplacedRuns(parent, own).filter((run) => isTranslated(run, own)),
    );
  if (translated.length === 0) return [];
  // Also collect the runs that enclose a translated element. If all of a paragraph's text is in
  // child elements, the translator still removes Svelte's anchor nodes from the paragraph.
  const enclosing = [...byParent].flatMap(([parent, own]) =>
    findReplacedRuns(parent, own).filter(
      (run) =>
        !isTranslated(run, own) &&
        run.before.some(
          (node) => !isLost(node) && translated.some((inner) => node.contains(inner.parent)),
        ),
    ),
  );
  return [...translated, ...enclosing];
}

/** Returns a function that stops observing. */
export function keepTranslatedTextLive(root: Node): () => void {
  /** Keyed by each original and each replacement. */
  const translations = new WeakMap<Node, Translation>();

  function adopt(run: ReplacedRun): void {
    const translation: Translation = {
      originals: new Map(),
      replacements: new Set(listReplacements(run)),
    };
    const { originals, replacements } = translation;
    // The browser can replace its own translation, with another one or with the original wording.
    for (const earlier of new Set(run.before.flatMap((node) => translations.get(node) ?? []))) {
      for (const [node, text] of earlier.originals) originals.set(node, text);
      for (const node of earlier.replacements) replacements.add(node);
    }
    // Svelte finds a block's nodes by walking from its first to its last, so they need their old order.
    let { next } = run;
    for (const node of [...run.before].reverse()) {
      if (replacements.has(node)) continue;
      if (isLost(node) ? node instanceof Element : node.parentNode !== run.parent) continue;
      const isReplaced = isLost(node) && node instanceof Text;
      if (!originals.has(node)) originals.set(node, isReplaced ? node.data : null);
      if (isReplaced) {
        node.data = '';
        changes.observe(node, { characterData: true });
      }
      const isTooLate =
        next !== null && node.compareDocumentPosition(next) === Node.DOCUMENT_POSITION_PRECEDING;
      if (isLost(node) || isTooLate) run.parent.insertBefore(node, next);
      next = node;
    }
    for (const node of [...originals.keys(), ...replacements]) translations.set(node, translation);
  }

  function discard({ originals, replacements }: Translation): void {
    for (const node of [...originals.keys(), ...replacements]) translations.delete(node);
    for (const node of replacements) remove(node);
    for (const [node, text] of originals) if (text !== null) node.nodeValue = text;
  }

  function update(records: readonly MutationRecord[]): void {
    const all = [...records, ...changes.takeRecords(), ...structure.takeRecords()];
    const changed = all.filter(({ type }) => type === 'characterData').map(({ target }) => target);
    for (const node of changed) translations.get(node)?.originals.set(node, node.nodeValue);
    const runs = findTranslatedRuns(all);
    for (const run of runs) adopt(run);
    const adopted = new Set(runs.flatMap(({ before }) => before));
    const removed = all
      .flatMap(({ removedNodes }) => [...removedNodes])
      .filter((node) => !adopted.has(node));
    for (const node of [...changed, ...removed]) {
      const translation = translations.get(node);
      // Discard the translation if one of the original nodes or a `<font>` has changed. Any other
      // text node that disappears was the page's own text, so the earlier text must not be
      // restored.
      if (translation?.originals.has(node) === true || (translation !== undefined && isFont(node)))
        discard(translation);
    }
    // Discard the records of the changes made above.
    structure.takeRecords();
    changes.takeRecords();
  }

  const changes = new MutationObserver(update);
  const structure = new MutationObserver(update);
  structure.observe(root, { childList: true, subtree: true });
  return () => {
    structure.disconnect();
    changes.disconnect();
  };
}
