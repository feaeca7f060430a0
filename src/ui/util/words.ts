/**
 * The most important words of the page, each explained in two plain sentences, and a search for them in texts. Pure.
 */

export const MEANINGS = {
  quorum:
    'More than half of the servers that vote. Nothing is decided without one, and any two quorums have a server in common.',
  epoch: 'The time of one leader. The next leader begins the next epoch.',
  zxid: 'The number of a change. 2·6 is the sixth change of epoch 2, and in hex it is 0x200000006.',
  observer:
    'A server that has all the data and no vote. It answers clients, and no write waits for it.',
  session:
    'A client’s time with the ensemble, even if it moves from one server to another. When it ends, its ephemeral nodes are deleted.',
  ephemeral:
    'An ephemeral node belongs to the session that created it. It is deleted when that session ends.',
  watch:
    'A client’s request to be told once when a node changes. To hear about the next change, it sets another watch.',
  snapshot:
    'A copy of the whole tree in one file. A server starts from its newest one, and adds what the log has after it.',
} as const;

export type Word = keyof typeof MEANINGS;

export const WORDS = Object.keys(MEANINGS) as readonly Word[];

export interface TextPart {
  readonly text: string;
  /** The explained word in this part; null for plain text. */
  readonly word: Word | null;
}

/** The verb "to watch" needs no explanation, so only a watch after an article or the like counts. */
const IN_TEXT =
  /\b(?:(quorum|epoch|zxid|observer|session|ephemeral|snapshot)s?|(?<=\b(?:a|her|his|its|new|the) )(watch)(?:es)?)\b/gi;

/** The explained word if the whole text is one, such as a heading; otherwise null. */
export const wordOf = (text: string): Word | null =>
  WORDS.find((word) => word === text.toLowerCase()) ?? null;

/** Splits a text at the words to explain. Each word counts only at its first occurrence. */
export function explainedParts(text: string): readonly TextPart[] {
  const parts: TextPart[] = [];
  const explained = new Set<Word>();
  let end = 0;
  for (const match of text.matchAll(IN_TEXT)) {
    const word = wordOf(match[1] ?? match[2] ?? '');
    if (word === null || explained.has(word)) continue;
    explained.add(word);
    parts.push({ text: text.slice(end, match.index), word: null }, { text: match[0], word });
    end = match.index + match[0].length;
  }
  parts.push({ text: text.slice(end), word: null });
  return parts.filter((part) => part.text !== '');
}
