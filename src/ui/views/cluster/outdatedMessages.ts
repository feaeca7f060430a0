/**
 * Finds the live messages that are outdated by what the cards already show. This happens because
 * messages are drawn far slower than they travel. Pure.
 */

import { findMessageEvent } from '../../../events/narration/index.ts';
import type { MessageRow, ServerView } from '../../../events/model/index.ts';
import { counterOf } from '../../../core/wire/ids.ts';

/**
 * Whether the message is outdated. That is true of a vote whose election is decided, and of a step
 * of a finished sync. It is also true if the sender is halted, or if either server has left.
 */
export function isOutdated(row: MessageRow, servers: readonly ServerView[]): boolean {
  const find = (id: number): ServerView | undefined => servers.find(({ sid }) => sid === id);
  const hasRole = (id: number): boolean => (find(id)?.state ?? 'LOOKING') !== 'LOOKING';
  const presences = [find(row.from)?.presence, find(row.to)?.presence];
  if (presences.includes('closed') || presences.includes('crashed')) return true;
  if (find(row.from)?.halt) return true;
  const event = findMessageEvent(row);
  if (event === null) return false;
  if (event.topic === 'election') {
    if (event.state !== 'LOOKING') return hasRole(row.to);
    return hasRole(row.from) || find(Number(event.vote.leader))?.state === 'LEADING';
  }
  const isSync = row.kind === 'sync' || (row.kind === 'ack' && counterOf(event.zxid) === 0n);
  return isSync && [row.from, row.to].every((id) => find(id)?.picture?.serving === true);
}
