/** Definitions of the main ZooKeeper terms, and a search for those terms in text. */

export const DEFINITIONS = {
  quorum:
    'A majority of the voting servers. Every election and every write needs one, and any two quorums share at least one server.',
  epoch: 'The term of one leader. Each new leader starts a higher epoch.',
  zxid: 'The id of a transaction: an epoch and a counter. 0x200000006 is the sixth transaction of epoch 2.',
  znode: 'A node in ZooKeeper’s data tree. It has a path, a small value and, optionally, children.',
  observer:
    'A server that has all the data but does not vote. It serves clients, and writes never wait for it.',
  session:
    'A client’s identity in the cluster, which survives reconnecting to another server. When it ends, its ephemeral znodes are deleted.',
  ephemeral:
    'An ephemeral znode belongs to the session that created it. It is deleted when that session ends.',
  watch:
    'A request to be notified once when a znode changes. To hear about the next change, the client sets another watch.',
  snapshot:
    'A copy of the whole data tree in one file. A server starts by loading its latest snapshot and replaying the log after it.',
} as const;

export type Term = keyof typeof DEFINITIONS;

export const TERMS = Object.keys(DEFINITIONS) as readonly Term[];

export interface TextPart {
  readonly text: string;
  /** Null for plain text. */
  readonly term: Term | null;
}

/** The verb "watch" needs no definition, so "watch" counts only after a determiner. */
const TERM_PATTERN =
  /\b(?:(quorum|epoch|zxid|znode|observer|session|ephemeral|snapshot)s?|(?<=\b(?:a|her|his|its|new|the) )(watch)(?:es)?)\b/gi;

/** The term that the whole text is, or null. */
export const findTerm = (text: string): Term | null =>
  TERMS.find((term) => term === text.toLowerCase()) ?? null;

/** Splits text at the first occurrence of each term. */
export function splitAtTerms(text: string): readonly TextPart[] {
  const parts: TextPart[] = [];
  const seen = new Set<Term>();
  let end = 0;
  for (const match of text.matchAll(TERM_PATTERN)) {
    const term = findTerm(match[1] ?? match[2] ?? '');
    if (term === null || seen.has(term)) continue;
    seen.add(term);
    parts.push({ text: text.slice(end, match.index), term: null }, { text: match[0], term });
    end = match.index + match[0].length;
  }
  parts.push({ text: text.slice(end), term: null });
  return parts.filter((part) => part.text !== '');
}
