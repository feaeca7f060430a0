/**
 * Upgrades the events of older stored films. Films of 1.0.0 and earlier give some causes only as text, and films up to
 * 1.11.0 use a placeholder for a file name. The strings here match what those versions wrote, so they must never
 * change. Pure.
 */

import type { ProbeEvent } from '../../../core/ports/probe.ts';

export function withCauseCode(event: ProbeEvent): ProbeEvent {
  if (event.type === 'state' && event.cause.kind === 'leaderLost') {
    const silence = /^nothing arrived for (\d+) ms/.exec(event.cause.reason);
    if (silence) return { ...event, cause: { timeoutMs: Number(silence[1]), ...event.cause } };
  } else if (event.topic === 'connection' && event.type === 'closed') {
    if (event.reason.endsWith('will dial back')) return { cause: 'lowerSid', ...event };
  } else if (event.type === 'syncChosen') {
    if (event.reason.includes('never committed')) return { cause: 'uncommitted', ...event };
    if (/up to date|transaction is in /.test(event.reason)) return { cause: 'prefix', ...event };
  } else if (event.type === 'failed' && event.file === 'any') return { ...event, file: '' };
  return event;
}
