/** Finds the servers, clients, znodes and log entries that a lesson's text mentions, so that the page can highlight them. */

import { type Zxid, zxid } from '../../../core/wire/ids.ts';
import type { MessageKind } from '../../../events/model/index.ts';

export interface Mentions {
  readonly servers: readonly number[];
  readonly clients: readonly string[];
  readonly paths: readonly string[];
  readonly zxids: readonly Zxid[];
}

/** Matches a znode's path, without any punctuation that follows it in a sentence. */
export const PATH_PATTERN = /(?<![\w/])\/[\w/-]*[\w-]/g;
export const ZXID_PATTERN = /\b0x[\da-f]+\b/g;
const SERVERS_PATTERN = /\bservers? (\d+(?:(?:, | and | or )\d+)*)/gi;

/** `clientNames` are the clients that exist. */
export function findMentions(text: string, clientNames: readonly string[]): Mentions {
  const words = new Set(text.split(/[^\p{L}\d]+/u));
  const lists = Array.from(text.matchAll(SERVERS_PATTERN), ([, list = '']) => list);
  return {
    servers: [...new Set(lists.flatMap((list) => list.split(/\D+/).map(Number)))],
    clients: clientNames.filter((name) => words.has(name)),
    paths: text.match(PATH_PATTERN) ?? [],
    zxids: (text.match(ZXID_PATTERN) ?? []).map((hex) => zxid(BigInt(hex))),
  };
}

/** Resolves the words of a `+ highlight` line: server ids, client names, paths, zxids and `newest`. */
export function resolveHighlight(
  words: readonly string[],
  clientNames: readonly string[],
  newestZxid: Zxid | null,
): Mentions {
  const mentions = findMentions(words.join(' '), clientNames);
  const newest = words.includes('newest') && newestZxid !== null ? [newestZxid] : [];
  return {
    ...mentions,
    servers: words.filter((word) => /^\d+$/.test(word)).map(Number),
    zxids: [...mentions.zxids, ...newest],
  };
}

const MESSAGE_PATTERNS: readonly (readonly [MessageKind, RegExp])[] = [
  ['ack', /\backnowledgement/],
  ['vote', /\bvoting\b/],
];

/** The messages in flight and the running timeouts that a text talks about. */
export const findFocus = (
  text: string,
): { readonly messageKinds: readonly MessageKind[]; readonly hasTimeouts: boolean } => ({
  messageKinds: MESSAGE_PATTERNS.flatMap(([kind, pattern]) => (pattern.test(text) ? kind : [])),
  hasTimeouts: /\btimeout\b/.test(text),
});
