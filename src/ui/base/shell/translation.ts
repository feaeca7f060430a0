/**
 * Keeps live text up to date while the browser translates the page.
 *
 * Chrome and Edge replace each text node with `<font>` elements. Svelte keeps updating the original node, which is no
 * longer in the document, so the page would show the old text forever. This puts the original back, empty, in front of
 * its translation. When Svelte changes or removes the original, the translation is removed, and the browser
 * translates the new text.
 */

interface Translation {
  readonly original: Text;
  readonly text: string;
  readonly elements: readonly Element[];
}

const isFont = (node: Node | null): node is Element => node?.nodeName === 'FONT';

/** Returns a function that stops it. */
export function keepTranslatedTextLive(root: Node): () => void {
  /** Keyed by the original node and by each element that replaces it. */
  const translations = new WeakMap<Node, Translation>();

  function discard({ original, elements }: Translation): void {
    translations.delete(original);
    for (const element of elements) {
      translations.delete(element);
      element.remove();
    }
  }

  /** A translator either replaces the node, or inserts its elements in front and then removes it. */
  function adopt(original: Text, record: MutationRecord, added: ReadonlySet<Node>): void {
    const elements = [...record.addedNodes].filter(isFont);
    if (elements.length === 0) {
      let node = record.previousSibling;
      for (
        ;
        isFont(node) && added.has(node) && !translations.has(node);
        node = node.previousSibling
      )
        elements.unshift(node);
    }
    const [first] = elements;
    if (first?.isConnected !== true) return;
    const translation = { original, text: original.data, elements };
    for (const node of [original, ...elements]) translations.set(node, translation);
    original.data = '';
    first.before(original);
    changes.observe(original, { characterData: true });
  }

  function onRemoved(node: Node, record: MutationRecord, added: ReadonlySet<Node>): void {
    const translation = translations.get(node);
    if (translation === undefined) {
      if (node instanceof Text && node.parentNode === null) adopt(node, record, added);
      return;
    }
    const { original, text } = translation;
    if (node === original && original.parentNode !== null) {
      // Svelte has moved the text, or the browser has put it back to show the original page.
      if (original.data === '') original.data = text;
    } else if (node !== original) {
      // The browser has replaced its translation, with another one or with plain text.
      const replacements = [...record.addedNodes].filter((each) => each !== original);
      for (const replacement of replacements) replacement.parentNode?.removeChild(replacement);
      if (original.data === '') original.data = text;
    }
    discard(translation);
  }

  function onChanged(records: readonly MutationRecord[]): void {
    for (const { target } of records) {
      const translation = translations.get(target);
      if (translation !== undefined) discard(translation);
    }
  }

  const changes = new MutationObserver(onChanged);
  const structure = new MutationObserver((records) => {
    onChanged(changes.takeRecords());
    const added = new Set(records.flatMap(({ addedNodes }) => [...addedNodes].filter(isFont)));
    for (const record of records) {
      for (const node of record.removedNodes) onRemoved(node, record, added);
    }
    // Discard the records of the changes made above.
    structure.takeRecords();
    changes.takeRecords();
  });
  structure.observe(root, { childList: true, subtree: true });
  return () => {
    structure.disconnect();
    changes.disconnect();
  };
}
