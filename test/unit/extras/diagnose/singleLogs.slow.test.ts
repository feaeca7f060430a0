/** Every recorded incident, with all of its logs and with each alone: no healthy server is blamed, and no line is made up. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import type { CauseKind } from '../../../../src/extras/diagnose/incident.ts';
import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';

const INCIDENTS = join(import.meta.dirname, 'incidents');
const STOP: readonly CauseKind[] = ['stoppedServer', 'unreachablePeer'];
const SILENCE: readonly CauseKind[] = ['pause', 'cutLink'];

/** The causes that fit each recording, and the servers that really stayed away. Where there is a server 4, it starts as an observer. */
const TRUTH: readonly (readonly [RegExp, readonly CauseKind[], lost?: readonly number[]])[] = [
  [/idle|reconfiguration|rolling-restart|jetty/, []],
  [/killed-leader-restarted/, ['crashedServer']],
  [/swapped-ports-of-leader/, ['wrongProtocol', 'failedSync', 'unreachablePeer']],
  [/(killed|stopped).*-leader/, STOP, [3]],
  [/(killed|stopped)-follower/, STOP, [1]],
  [/frozen-leader/, ['stoppedServer', ...SILENCE], [3]],
  [/frozen-follower/, ['stoppedServer', ...SILENCE], [1]],
  [/shutdown|^healthy$/, STOP, [1, 2, 3]],
  [/wrong-address/, ['unreachablePeer']],
  [/wrong-password/, ['failedAuthentication', 'unreachablePeer']],
  [/untrusted-certificate|forgotten-tls/, ['failedTls', 'noQuorum', 'unreachablePeer']],
  [/swapped-ports/, ['wrongProtocol', 'largeNode', 'noQuorum', 'unreachablePeer']],
  [/outdated-members/, ['wrongMembers', 'unreachablePeer']],
  [/mixed-reconfig/, ['wrongMembers', 'failedSync', 'noQuorum', ...STOP], [2]],
  [/cut-link|paused-process/, SILENCE],
  [/slow-disk/, ['slowDisk', ...SILENCE]],
  [/full-disk/, ['fullDisk']],
  [/overlapping-restarts/, ['overlappingRestarts', 'noQuorum']],
  [/doubled-id/, ['doubledId', 'unreachablePeer']],
  [/expired-client/, ['expiredSession']],
  [/large-node/, ['largeNode']],
];
/** These logs have no line about the return of a restarted server. */
const INCONCLUSIVE = /^(apache-rolling-restart [14]|tabkeeper-rolling-restart 4)$/;

async function diagnose(recording: string, logs: string) {
  const files = readdirSync(join(INCIDENTS, recording))
    .filter((name) => logs === 'all' || name.includes(`.${logs}.`))
    .map((path) => ({
      path,
      text: gunzipSync(readFileSync(join(INCIDENTS, recording, path))).toString(),
    }));
  const incident = await new IncidentHost().read(
    files.map(({ path, text }) => ({ path, content: new Blob([text]) })),
    () => {},
  );
  return {
    ...incident.finding,
    film: incident.film,
    text: files.map(({ text }) => text).join('\n'),
  };
}

const CASES = readdirSync(INCIDENTS).flatMap((recording) =>
  ['all', ...readdirSync(join(INCIDENTS, recording)).map((_, at) => `${at + 1}`)].map(
    (logs) => [recording, logs] as const,
  ),
);

test.each(CASES)('%s, log: %s', async (recording, logs) => {
  const [, kinds, lost = []] = TRUTH.find(([name]) => name.test(recording)) ?? [];
  if (kinds === undefined) throw new Error(`Add ${recording} to the table.`);
  const { outcome, causes, unexplained, film, text } = await diagnose(recording, logs);
  for (const { kind, title } of causes) {
    expect(kinds, title).toContain(kind);
    if (kind === 'stoppedServer') expect(lost, title).toContain(Number(/\d/.exec(title)?.[0]));
  }
  if (kinds.length === 0)
    expect(outcome).toBe(INCONCLUSIVE.test(`${recording} ${logs}`) ? 'cannotTell' : 'nothingWrong');
  if (recording.endsWith('-leader') && logs !== '3') expect(outcome).not.toBe('nothingWrong');

  const quotes = [
    ...unexplained.flatMap(({ message, exception }) => [message, exception ?? '']),
    ...causes.flatMap(({ evidence }) =>
      evidence.flatMap((clue) => [
        clue.place?.text ?? '',
        /^Server \d: ([^(]*[^ (])/.exec(clue.text)?.[1] ?? '',
      ]),
    ),
    ...film.flatMap(({ records }) =>
      records.flatMap(({ event }) =>
        'reason' in event ? (/\w+Exception/.exec(event.reason) ?? []) : [],
      ),
    ),
  ];
  expect(quotes.filter((quote) => !text.includes(quote))).toEqual([]);
});
