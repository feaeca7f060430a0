/** Finds what a client failed to restore after a fault: its watches, or the rights of its session. Pure. */

import { ErrorCode, hasCode } from '../../../../core/wire/errorCodes.ts';
import type { DecisiveSteps } from '../../account.ts';
import { isEffect } from '../../accountCalls.ts';
import { type Call, parentOf } from '../../trace.ts';
import type { RunLog } from './runLog.ts';
import type { Watch } from './watches.ts';
import { CONFIG_PATH } from './wireCalls.ts';

const MAX_LOST_WATCH_COUNT = 3;

export function findDecisiveSteps(log: RunLog): DecisiveSteps {
  const { trace, targetCall } = log;
  const [fault] = trace.faults;
  if (fault === undefined) return { calls: [], notes: [] };
  const { order } = fault;
  const changeOf = (watch: Watch): Call | undefined =>
    trace.calls.find((call) => triggers(call, watch));
  const lost = findLostWatches(log, order)
    .map((watch) => ({ ...watch, change: changeOf(watch) }))
    .sort((one, other) => Number(one.change !== undefined) - Number(other.change !== undefined))
    .slice(-MAX_LOST_WATCH_COUNT);
  const awaited = [...log.broken.values()]
    .flatMap(({ all }) => all)
    .filter(({ call }) => call === targetCall && call?.lostReply === null);
  const later = trace.calls.filter((call) => call.client !== null && call.order > order);
  const calls = [
    ...[...lost, ...awaited].flatMap((watch) => [watch.call, changeOf(watch)]),
    later.find(({ end }) => end?.ok === false && hasCode(end.error, ErrorCode.NoAuth)),
    // Add the last failed call of any session that was opened after the fault. A new session gets a
    // new client name, so its calls would not be listed with those of the affected client.
    later.findLast(({ end, session }) => end?.ok === false && (session?.order ?? 0) >= order),
  ];
  return {
    calls: calls.flatMap((call) => call ?? []),
    notes: lost.map(({ call, path }) => ({
      order,
      timeMs: fault.injected.fromMs,
      text: `${call?.client}'s watch on \`${path}\` ends with that connection, and is never set again.`,
    })),
  };
}

function findLostWatches({ broken, sessions }: RunLog, faultOrder: number): Watch[] {
  // The traffic does not show which new session replaces an old one. So a watch counts as set again if any new
  // session sets it.
  const ofNewSessions = [...sessions.values()]
    .filter(({ traced }) => traced !== null && traced.order >= faultOrder)
    .flatMap(({ connections }) => connections);
  return [...broken].flatMap(([{ connections }, last]) => {
    const later = [...connections.slice(connections.indexOf(last) + 1), ...ofNewSessions];
    return last.all.filter(
      ({ call, path }) =>
        call?.lostReply === null &&
        path !== CONFIG_PATH &&
        !later.some(({ everWatched }) => everWatched.has(path)),
    );
  });
}

function triggers(write: Call, { kind, path, call }: Watch): boolean {
  const { subject, method, order } = write;
  if (subject === null || !isEffect(write) || method === 'setACL' || order < (call?.order ?? 0))
    return false;
  if (subject === path) return kind !== 'child' || method !== 'setData';
  if (kind === 'recursive') return path === '/' || subject.startsWith(`${path}/`);
  return (
    (kind === 'child' || kind === 'persistent') &&
    method !== 'setData' &&
    parentOf(subject) === path
  );
}
