/**
 * Conditions on the state of a run, such as `server 3 leads` or `2 servers have saved /hello 42`. Scenes wait for them,
 * and lessons assert them.
 */

import type { SimEnsemble } from '../../../platform/sim/ensemble.ts';
import { type Sid, sid as sidOf } from '../../../core/wire/ids.ts';
import { packetTypeName } from '../../../core/wire/quorumPackets.ts';
import type { LabWorld } from '../labWorld.ts';
import type { RequestResult } from '../labClient.ts';
import { hasFailed } from '../membership/changeStatus.ts';
import { readZnodeText } from '../znodeText.ts';
import { RunTextError } from '../runTextError.ts';
import { leadsQuorum, servingLeader } from '../servingLeader.ts';
import { splitWords } from '../../../faults/words.ts';
import { findLastWrite, readLoggedWrites } from './loggedWrites.ts';
import type { SceneObserver } from './sceneObserver.ts';
import { findVariable } from './variables.ts';

export interface ConditionContext {
  readonly lab: LabWorld;
  readonly observer: SceneObserver;
  /** Time since the scene started. */
  readonly passedMs: number;
}

export type Condition = (context: ConditionContext) => boolean;

/**
 * A condition's pattern and its predicate. Upper-case words in the pattern are placeholders, whose values are passed to
 * the predicate in order.
 */
type ConditionForm = readonly [
  form: string,
  holds: (context: ConditionContext, ...words: readonly string[]) => boolean,
];

const FORMS: readonly ConditionForm[] = [
  ['somebody leads', ({ lab }) => servingLeader(lab.ensemble) !== null],
  ['nobody leads', ({ lab }) => servingLeader(lab.ensemble) === null],
  [
    'everybody serves',
    ({ lab: { ensemble } }) =>
      ensemble.sids.every((sid) => isActive(ensemble, sid) && ensemble.serving(sid)),
  ],
  ['server SERVER leads', ({ lab }, server) => leadsQuorum(lab.ensemble, parseSid(server))],
  ['server SERVER believes it leads', ({ lab }, server) => getState(lab, server) === 'LEADING'],
  [
    'server SERVER follows',
    ({ lab }, server) =>
      getState(lab, server) === 'FOLLOWING' && lab.ensemble.serving(parseSid(server)),
  ],
  [
    'server SERVER elects',
    ({ lab, observer }, server) =>
      getState(lab, server) === 'LOOKING' && observer.isElecting(parseSid(server)),
  ],
  [
    'server SERVER is in epoch COUNT',
    ({ lab }, server, epoch) => lab.ensemble.status(parseSid(server))?.epoch === BigInt(epoch ?? 0),
  ],
  [
    'server SERVER is read-only',
    ({ lab }, server) => lab.ensemble.status(parseSid(server))?.readOnly === true,
  ],
  ['server SERVER is down', ({ lab }, server) => lab.ensemble.status(parseSid(server)) === null],
  [
    'server SERVER has no PATH',
    ({ lab }, server, path = '') => readZnodeText(lab.ensemble, parseSid(server), path) === null,
  ],
  [
    'server SERVER has PATH DATA',
    ({ lab }, server, path = '', data) =>
      readZnodeText(lab.ensemble, parseSid(server), path) === data,
  ],
  [
    'server SERVER has saved PATH DATA',
    ({ lab }, server, path = '', data) => hasSaved(lab.ensemble, parseSid(server), path, data),
  ],
  [
    'COUNT servers have PATH DATA',
    ({ lab }, count, path = '', data) =>
      countServers(lab, (ensemble, sid) => readZnodeText(ensemble, sid, path) === data) ===
      Number(count),
  ],
  [
    'COUNT servers have saved PATH DATA',
    ({ lab }, count, path = '', data) =>
      countServers(lab, (ensemble, sid) => hasSaved(ensemble, sid, path, data)) === Number(count),
  ],
  [
    'server SERVER proposes',
    ({ observer }, server) =>
      observer.records.some(
        ({ sid, event }) => sid === parseSid(server) && event.type === 'proposed',
      ),
  ],
  [
    'server SERVER commits',
    ({ observer }, server) =>
      observer.records.some(
        ({ sid, event }) => sid === parseSid(server) && event.type === 'committed',
      ),
  ],
  [
    'server SERVER is sent a KIND',
    ({ observer }, server, kind) =>
      observer.records.some(
        ({ event }) =>
          event.type === 'syncChosen' && event.learner === parseSid(server) && event.sync === kind,
      ),
  ],
  [
    'server SERVER sends PACKET',
    ({ observer }, server, name) => hasPacket(observer, server, 'sent', name),
  ],
  [
    'server SERVER receives PACKET',
    ({ observer }, server, name) => hasPacket(observer, server, 'received', name),
  ],
  [
    'server SERVER reports EVENT',
    ({ observer }, server, type) =>
      observer.records.some(({ sid, event }) => sid === parseSid(server) && event.type === type),
  ],
  [
    'VARIABLE of server SERVER is VALUE',
    ({ lab, observer }, name = '', server, value) => {
      const read = findVariable(name);
      const peer = lab.ensemble.loadedPeer(parseSid(server));
      return peer !== null && read(peer, observer.getEventsInState(peer.sid)) === value;
    },
  ],
  [
    'CLIENT is at server SERVER',
    ({ observer }, name = '', server) => observer.getClient(name).server === Number(server),
  ],
  ['CLIENT has a server', ({ observer }, name = '') => observer.getClient(name).server !== null],
  ['CLIENT has no server', ({ observer }, name = '') => observer.getClient(name).server === null],
  ['CLIENT waits', ({ observer }, name = '') => observer.getClient(name).pendingCount > 0],
  [
    'CLIENT is told ANSWER',
    ({ observer }, name = '', answer) => formatResult(observer.getClient(name).outcome) === answer,
  ],
  [
    'CLIENT hears of PATH',
    ({ observer }, name = '', path = '') => observer.getClient(name).firedWatches.includes(path),
  ],
  [
    'CLIENT has expired',
    ({ observer }, name = '') => {
      const { sessionId } = observer.getClient(name);
      return sessionId !== null && observer.closedSessions.has(sessionId);
    },
  ],
  [
    'CLIENT believes it owns PATH',
    ({ observer }, name = '', path) => observer.getClient(name).ownedPath === path,
  ],
  [
    'the work of CLIENT is RESULT',
    ({ observer }, name, result) =>
      observer.resource?.uses.findLast(({ client }) => client === name)?.result === result,
  ],
  ['the change is committed', ({ observer }) => observer.change?.kind === 'committed'],
  ['the change fails', ({ observer: { change } }) => change !== null && hasFailed(change)],
  ['the new servers have joined', ({ observer }) => observer.change?.kind === 'joined'],
  ['it took less than MS ms', ({ passedMs }, ms) => passedMs < Number(ms)],
  ['it took more than MS ms', ({ passedMs }, ms) => passedMs > Number(ms)],
];

export const CONDITION_FORMS: readonly string[] = FORMS.map(([form]) => form);

/**
 * Parses a condition. Conditions can be joined with `and` and negated with `not`.
 * @throws RunTextError
 */
export function parseCondition(text: string, serverCount: number): Condition {
  const words = splitWords(text) ?? [];
  const parts: Condition[] = [];
  for (let from = 0; from <= words.length;) {
    const and = words.indexOf('and', from);
    const end = and === -1 ? words.length : and;
    parts.push(parseSingleCondition(words.slice(from, end), serverCount));
    from = end + 1;
  }
  return (context) => parts.every((holds) => holds(context));
}

function parseSingleCondition(words: readonly string[], serverCount: number): Condition {
  if (words[0] === 'not') {
    const holds = parseSingleCondition(words.slice(1), serverCount);
    return (context) => !holds(context);
  }
  for (const [form, holds] of FORMS) {
    const found = matchForm(form.split(' '), words, serverCount);
    if (found !== null) return (context) => holds(context, ...found);
  }
  throw new RunTextError(
    `unknown condition "${words.join(' ')}". The conditions are: ${CONDITION_FORMS.join('; ')}.`,
  );
}

/** The values of the placeholders. Null if the words do not match the form. */
function matchForm(
  form: readonly string[],
  words: readonly string[],
  serverCount: number,
): readonly string[] | null {
  if (form.length !== words.length) return null;
  const found: string[] = [];
  for (const [at, expected] of form.entries()) {
    const word = words[at] ?? '';
    if (expected !== expected.toUpperCase()) {
      if (word !== expected) return null;
      continue;
    }
    if (/^(SERVER|COUNT|MS)$/.test(expected) && !/^\d+$/.test(word)) return null;
    if (expected === 'PATH' && !word.startsWith('/')) return null;
    if (expected === 'SERVER' && !(Number(word) >= 1 && Number(word) <= serverCount)) {
      throw new RunTextError(`there is no server ${word}: this ensemble has 1 to ${serverCount}.`);
    }
    found.push(word);
  }
  return found;
}

const parseSid = (word = ''): Sid => sidOf(Number(word));

/** Returns the server's state, or null if it is down or frozen. */
const getState = ({ ensemble }: LabWorld, server = ''): string | null =>
  isActive(ensemble, parseSid(server)) ? (ensemble.status(parseSid(server))?.state ?? null) : null;

const isActive = (ensemble: SimEnsemble, sid: Sid): boolean =>
  ensemble.machine(sid).world?.clock.running === true;

const hasSaved = (ensemble: SimEnsemble, sid: Sid, path: string, data = ''): boolean =>
  findLastWrite(readLoggedWrites(ensemble, sid), path)?.data === data;

const hasPacket = (
  { records }: SceneObserver,
  server: string | undefined,
  direction: 'sent' | 'received',
  name: string | undefined,
): boolean =>
  records.some(
    ({ sid, event }) =>
      sid === parseSid(server) &&
      event.topic === 'packet' &&
      event.type === direction &&
      packetTypeName(event.packetType) === name,
  );

const countServers = (
  { ensemble }: LabWorld,
  has: (ensemble: SimEnsemble, sid: Sid) => boolean,
): number => ensemble.sids.filter((sid) => has(ensemble, sid)).length;

/**
 * Formats a result for `CLIENT is told ANSWER`: the data read, the path created, `done`, the error name, or `unknown`.
 */
function formatResult(outcome: RequestResult | null): string | null {
  if (outcome?.kind === 'done') return outcome.text ?? 'done';
  return outcome?.kind === 'refused' ? outcome.error : (outcome?.kind ?? null);
}
