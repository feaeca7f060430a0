/** Parses IPv6 literals, for configurations and for `ip` ACLs. */

const GROUP_COUNT = 8;

/** Returns the address's eight 16-bit groups, or null if it is malformed. */
export function parseIpv6(literal: string): readonly number[] | null {
  const halves = literal.split('::');
  if (halves.length > 2) return null;
  const head = splitGroups(halves[0] ?? '');
  const tail = splitGroups(halves[1] ?? '');
  const missing = GROUP_COUNT - head.length - tail.length;
  if (halves.length === 1 ? missing !== 0 : missing < 1) return null;
  const groups = [...head, ...new Array<string>(missing).fill('0'), ...tail];
  if (!groups.every((group) => /^[0-9a-f]{1,4}$/i.test(group))) return null;
  return groups.map((group) => Number.parseInt(group, 16));
}

const splitGroups = (text: string): readonly string[] => (text === '' ? [] : text.split(':'));
