/**
 * Parses and formats the data of a quota's limit and stat znodes (`StatsTrack`), such as
 * `count=4,bytes=5=;countHardLimit=10`.
 */

import { decodeUtf8, encodeUtf8 } from '../wire/utf8.ts';

/** Values by name. -1 means no limit. */
export type StatsTrack = ReadonlyMap<string, bigint>;

export const statValue = (track: StatsTrack, name: string): bigint => track.get(name) ?? -1n;

/** Skips a malformed pair, because stored data can have one. */
export function parseStatsTrack(data: Uint8Array | null): StatsTrack {
  const pairs = data === null ? [] : splitPairs(data).map(parsePair);
  return new Map(pairs.filter((pair) => pair !== null));
}

export const isValidStatsTrack = (data: Uint8Array | null): boolean =>
  data !== null && splitPairs(data).every((pair) => parsePair(pair) !== null);

/** Like Java's `split`, this ignores separators at the end. */
function splitPairs(data: Uint8Array): readonly string[] {
  const pairs = decodeUtf8(data).split(/[,;]+/);
  while (pairs.at(-1) === '') pairs.pop();
  return pairs;
}

/** Anything after a second `=` is ignored, but `count=` alone has no value. */
function parsePair(pair: string): readonly [name: string, value: bigint] | null {
  const [name = '', ...values] = pair.split('=');
  const [value = ''] = values;
  if (name === '' || values.every((part) => part === '')) return null;
  if (value === '') return [name, -1n];
  if (!/^[+-]?0*\d{1,19}$/.test(value)) return null;
  const number = BigInt(value);
  return BigInt.asIntN(64, number) === number ? [name, number] : null;
}

/** Count and bytes come first. The extra `=` after them makes ZooKeeper 3.4's parser stop there. */
export function formatStatsTrack(track: StatsTrack): Uint8Array {
  const others = [...track.keys()].filter((name) => name !== 'count' && name !== 'bytes').sort();
  const head = `count=${statValue(track, 'count')},bytes=${statValue(track, 'bytes')}`;
  const tail = others.map((name) => `;${name}=${statValue(track, name)}`).join('');
  return encodeUtf8(tail === '' ? head : `${head}=${tail}`);
}
