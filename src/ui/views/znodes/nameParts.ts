/** Decides which parts of a long name may be shortened. Pure. */

export interface NamePart {
  readonly text: string;
  readonly isKept: boolean;
}

/** A sequence number and the character before it. */
const END_LENGTH = 11;
/** Characters kept from the first one in which two names differ. */
const DIFFERENCE_LENGTH = 3;
/** An ellipsis saves no space in a shorter part. */
const MIN_SHORTENED_LENGTH = 6;

/**
 * Splits `name` into parts that may be shortened and parts that must stay. Its end always stays. If
 * a name in `others` has the same end, the first characters in which the two differ stay too.
 */
export function splitName(name: string, others: readonly string[] = []): readonly NamePart[] {
  const endAt = Math.max(0, name.length - END_LENGTH);
  const end = name.slice(endAt);
  const differences = others
    .filter((other) => other !== name && other.endsWith(end))
    .map((other) => countCommon(name, other))
    .filter((at) => at < endAt)
    .sort((left, right) => left - right);
  const parts: NamePart[] = [];
  let keptFrom = 0;
  let keptTo = 0;
  for (const at of [...differences, endAt]) {
    if (at - keptTo >= MIN_SHORTENED_LENGTH) {
      parts.push({ text: name.slice(keptFrom, keptTo), isKept: true });
      parts.push({ text: name.slice(keptTo, at), isKept: false });
      keptFrom = at;
    }
    keptTo = at + DIFFERENCE_LENGTH;
  }
  return [...parts, { text: name.slice(keptFrom), isKept: true }].filter(({ text }) => text !== '');
}

function countCommon(one: string, other: string): number {
  let count = 0;
  while (count < one.length && one[count] === other[count]) count++;
  return count;
}
