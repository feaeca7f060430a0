/**
 * Works out from mutation records which children of an element have been replaced, and by what. A
 * _run_ is a group of adjacent children.
 */

export interface ReplacedRun {
  readonly parent: Node;
  /** A node that was removed and inserted again is in both lists. */
  readonly before: Node[];
  readonly after: Node[];
  /** The untouched sibling that follows the run. */
  readonly next: Node | null;
}

/** `records` must be all mutation records of `parent` since some moment, in order. */
export function findReplacedRuns(parent: Node, records: readonly MutationRecord[]): ReplacedRun[] {
  const children = { before: Array.from<Node>(parent.childNodes), after: parent.childNodes };
  const touched = new Set<Node>();
  for (const { addedNodes, removedNodes, previousSibling } of [...records].reverse()) {
    const index = previousSibling === null ? 0 : children.before.indexOf(previousSibling) + 1;
    children.before.splice(index, addedNodes.length, ...removedNodes);
    for (const node of [...addedNodes, ...removedNodes]) touched.add(node);
  }
  const runs = new Map<Node | null, ReplacedRun>();
  for (const side of ['before', 'after'] as const) {
    let next: Node | null = null;
    for (const node of [...children[side]].reverse()) {
      if (touched.has(node)) {
        const run: ReplacedRun = runs.get(next) ?? { parent, before: [], after: [], next };
        run[side].unshift(node);
        runs.set(next, run);
      } else next = node;
    }
  }
  return [...runs.values()];
}
