/** Tabkeeper servers that stopped without a request, in logs that real processes wrote. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { Membership } from '../../../../src/events/recording/membership.ts';
import { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import type { Incident } from '../../../../src/extras/diagnose/incident.ts';
import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';
import { file } from './serverLogs.ts';

function logsOf(recording: string): readonly string[] {
  const folder = join(import.meta.dirname, 'incidents', recording);
  return readdirSync(folder).map((name) => gunzipSync(readFileSync(join(folder, name))).toString());
}

/** Each list has one log for each server, in a folder of its own. */
const diagnose = (...copies: readonly (readonly string[])[]): Promise<Incident> =>
  new IncidentHost().read(
    copies.flatMap((logs, copy) => logs.map((log, at) => file(`${copy}/zk${at + 1}.log`, log))),
    () => {},
  );

function statesAt({ film }: Incident, atMs: number): readonly (string | null)[] {
  const timeline = new Timeline({ self: 0, membership: Membership.ofCount(3) });
  for (const batch of film) timeline.add(batch);
  return [1, 2, 3].map((sid) => timeline.pictureAt(atMs).servers.get(sid)?.state ?? null);
}

/** The leader, server 3, was killed at 21:24:47.5, and started again two minutes later. */
const RESTARTED = logsOf('tabkeeper-killed-leader-restarted');
const [ONE = '', TWO = '', THREE = ''] = RESTARTED;
const KILLED_MS = Date.parse('2027-01-04T21:24:47.510Z');
const CRASH = 'Server 3 stopped without a request, and was started again.';

const line = (time: string, text: string): string =>
  `2027-01-04T21:${time}Z ${text.replace(' ', ' [myid:3] ')}\n`;
const RESTART_AT = THREE.lastIndexOf('\n', THREE.lastIndexOf('Starting server 3')) + 1;
const [FIRST_RUN, SECOND_RUN] = [THREE.slice(0, RESTART_AT), THREE.slice(RESTART_AT)];
const STOP = line('24:47.511', 'INFO QuorumPeer: Stopped on request');

describe('a killed leader that was started again', () => {
  test('is named, also by its own log alone', async () => {
    for (const logs of [RESTARTED, ['', '', THREE]]) {
      expect((await diagnose(logs)).finding).toMatchObject({
        outcome: 'found',
        summary: CRASH,
        causes: [{ kind: 'crashedServer', certainty: 'likely', servers: [3] }],
        unexplained: [],
      });
    }
  });

  test('is no trouble if it logged a request to stop', async () => {
    const { finding } = await diagnose([ONE, TWO, FIRST_RUN + STOP + SECOND_RUN]);
    expect(finding).toMatchObject({ outcome: 'nothingWrong', causes: [] });
  });

  test('is only possible if a file may be missing between its runs', async () => {
    const { finding } = await diagnose([ONE, TWO, FIRST_RUN], ['', '', SECOND_RUN]);
    expect(finding.causes).toMatchObject([{ kind: 'crashedServer', certainty: 'possible' }]);
  });

  test('leads in the replay until it is lost, and follows in the last frame', async () => {
    const incident = await diagnose(RESTARTED);
    expect(statesAt(incident, KILLED_MS - 1_000)).toEqual(['FOLLOWING', 'FOLLOWING', 'LEADING']);
    expect(statesAt(incident, KILLED_MS + 1_000)).toEqual(['FOLLOWING', 'LEADING', null]);
    expect(statesAt(incident, Infinity)).toEqual(['FOLLOWING', 'LEADING', 'FOLLOWING']);
  });
});

test('a killed leader that stays down leaves one leader in the last frame, whose lines share a millisecond', async () => {
  const incident = await diagnose(logsOf('tabkeeper-killed-leader-abrupt-end'));
  expect(incident.finding.summary).toBe('Server 3 stopped and did not come back.');
  expect(statesAt(incident, Infinity)).toEqual(['FOLLOWING', 'LEADING', null]);
});

test('a killed standalone server is named after its restart', async () => {
  const run = (minute: number): string =>
    line(`${minute}:00.000`, 'INFO tabkeeper: Starting a standalone server') +
    line(`${minute}:00.100`, 'INFO ZooKeeperServer: Serving clients');
  expect((await diagnose([run(10) + run(30)])).finding.summary).toBe(CRASH);
});

test('a second start that fails beside a running server is no crash', async () => {
  const attempt =
    line('24:45.000', 'INFO tabkeeper: Starting server 3') +
    line('24:45.010', 'ERROR tabkeeper: Cannot start: clients cannot connect: listen EADDRINUSE');
  const { finding } = await diagnose([ONE, TWO, FIRST_RUN + attempt + STOP + SECOND_RUN]);
  expect(finding.causes.map(({ kind }) => kind)).toEqual(['failedStart']);
});

describe('a server that exits with an error', () => {
  const exit = (time: string): string =>
    line(time, "ERROR QuorumPeer: Stopped after an error: ENOENT: open 'acceptedEpoch.tmp'");

  test.each([
    ['and stays down', ''],
    ['and is started again', SECOND_RUN],
  ])('after serving, %s, is reported once, and not as a failed start', async (_, rest) => {
    const { finding } = await diagnose(['', '', FIRST_RUN + exit('24:47.509') + rest]);
    expect(finding.causes).toMatchObject([
      { kind: 'crashedServer', title: expect.stringMatching(/^Server 3 stopped after an error: /) },
    ]);
  });

  test('before serving could not start, although an earlier run served', async () => {
    const start = line('25:00.000', 'INFO tabkeeper: Starting server 3');
    const { finding } = await diagnose(['', '', FIRST_RUN + STOP + start + exit('25:00.100')]);
    expect(finding.causes).toMatchObject([{ kind: 'failedStart' }]);
  });
});

describe('copies of the same logs', () => {
  const between = (from: string, to: string): readonly string[] =>
    RESTARTED.map((log) =>
      log.replaceAll(/^.{14}(.{9}).*\n/gm, (all, time: string) =>
        time >= from && time < to ? all : '',
      ),
    );
  const earlier = between('24', '25');

  test.each([
    ['an earlier and a later one', [earlier, RESTARTED]],
    ['a later and an earlier one', [RESTARTED, earlier]],
    ['a start and an overlapping end', [earlier, between('24:44', '27')]],
    ['three that overlap', [earlier, between('24:44', '26:57.150'), between('24:44.2', '27')]],
  ])('give what the whole logs give: %s', async (_, copies) => {
    const [whole, joined] = [await diagnose(RESTARTED), await diagnose(...copies)];
    const eventsOf = ({ film }: Incident): unknown =>
      film.map(({ records }) => records.map(({ event }) => event));
    expect(joined.finding).toMatchObject({ outcome: 'found', summary: CRASH });
    expect(eventsOf(joined)).toEqual(eventsOf(whole));
  });
});
