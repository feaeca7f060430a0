/** Incidents recorded with real ZooKeeper servers: the true cause is ranked first, and a healthy run has none. */

import { openAsBlob, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';
import type { Incident } from '../../../../src/extras/diagnose/incident.ts';

const INCIDENTS = join(import.meta.dirname, 'incidents');

const CAUSES = {
  'slow-disk': ['certain', 'slowDisk', [1]],
  'paused-process': ['certain', 'pause', [3]],
  'cut-link': ['certain', 'cutLink', [1, 3]],
  // The server's log is on the same disk, so it cannot say that the disk is full.
  'full-disk': ['likely', 'fullDisk', [2]],
  'overlapping-restarts': ['certain', 'overlappingRestarts', [1, 2]],
  'doubled-id': ['certain', 'doubledId', [2, 3]],
  'expired-client': ['certain', 'expiredSession', [3]],
  'large-node': ['certain', 'largeNode', [1, 2, 3]],
} as const;

/** `missing`: the server without a log. */
async function incidentOf(recording: string, missing: number | null = null): Promise<Incident> {
  const names = readdirSync(join(INCIDENTS, recording)).filter(
    (name) => !name.includes(`.${missing}.`),
  );
  const files = names.map(async (name) => ({
    path: name,
    content: await openAsBlob(join(INCIDENTS, recording, name)),
  }));
  return new IncidentHost().read(await Promise.all(files), () => {});
}

test.each(Object.entries(CAUSES))('%s', async (recording, [certainty, kind, servers]) => {
  const { finding } = await incidentOf(recording);
  expect(finding.causes[0]).toMatchObject({ certainty, kind, servers });
  expect(finding.outcome).toBe('found');
});

const CANNOT_TELL = 'cannot tell a failure from a planned stop';

describe.each(['apache', 'tabkeeper'])('idle %s servers whose logs end soon after', (product) => {
  const killed = product === 'apache' ? CANNOT_TELL : 'was killed';
  const stopped = product === 'apache' ? CANNOT_TELL : 'stopped on request';

  describe.each([
    ['killed-leader', 'stoppedServer', [3], killed],
    ['killed-observed-leader', 'stoppedServer', [3], killed],
    ['killed-follower', 'stoppedServer', [1], killed],
    ['stopped-leader', 'stoppedServer', [3], stopped],
    ['stopped-follower', 'stoppedServer', [1], stopped],
    ['frozen-leader', 'stoppedServer', [3], 'frozen'],
    ['frozen-follower', 'stoppedServer', [1], 'frozen'],
    ['wrong-address', 'unreachablePeer', [1, 2, 3], 'another address'],
    ['wrong-password', 'failedAuthentication', [1, 2, 3], 'different credentials'],
  ])('a %s', (name, kind, servers, words) => {
    test('show that cause alone', async () => {
      expect((await incidentOf(`${product}-${name}`)).finding).toMatchObject({
        outcome: 'found',
        causes: [{ kind, servers, text: expect.stringContaining(words) }],
      });
    });

    test('name the server even without its log', async () => {
      const { causes } = (await incidentOf(`${product}-${name}`, servers[0])).finding;
      const named = kind === 'failedAuthentication' ? 'SASL' : `servers? ${servers[0]}`;
      expect(causes[0]?.title).toMatch(new RegExp(named, 'i'));
    });
  });
});

test.each([
  ...['apache', 'tabkeeper'].flatMap((product) => [
    [`${product}-untrusted-certificate`, ['failedTls']] as const,
    [`${product}-forgotten-tls`, ['failedTls']] as const,
    [`${product}-outdated-members`, ['wrongMembers']] as const,
    [`${product}-mixed-reconfig`, ['wrongMembers', 'stoppedServer']] as const,
  ]),
  ['apache-3.8.0-mixed-reconfig', ['wrongMembers']] as const,
])('%s is found, and no guess beside it is likely', async (recording, kinds) => {
  const { causes } = (await incidentOf(recording)).finding;
  const firm = causes.filter(({ certainty }) => certainty !== 'possible');
  expect([...new Set(firm.map(({ kind }) => kind))]).toEqual(kinds);
  expect(causes[0]?.basis).toBe('loggedReason');
});

test.each(['apache', 'tabkeeper'])(
  'swapped ports at %s are named, and no proxy is likely',
  async (product) => {
    const { causes } = (await incidentOf(`${product}-swapped-ports`)).finding;
    const refusal = causes.find(({ basis }) => basis === 'loggedReason');
    expect(refusal?.text).toContain('swapped ports');
    const wrong = causes.filter(({ kind }) => kind === 'noQuorum' || kind === 'stoppedServer');
    expect(wrong.filter(({ certainty }) => certainty !== 'possible')).toEqual([]);
  },
);

test('swapped ports in the leader’s line come before the guess that its quorum port is blocked', async () => {
  const { causes } = (await incidentOf('tabkeeper-swapped-ports-of-leader')).finding;
  expect(causes[0]?.text).toContain('swapped ports');
  expect(causes.filter(({ certainty }) => certainty !== 'possible')).toEqual([]);
});

test('the handshakes that Tabkeeper 1.11.0 cut off in a rolling restart are no trouble', async () => {
  const { finding } = await incidentOf('mixed-1.11.0-rolling-restart-with-tls');
  expect(finding).toMatchObject({ outcome: 'nothingWrong', causes: [], unexplained: [] });
});

test('a shutdown of all Tabkeeper servers has no cause', async () => {
  const { finding } = await incidentOf('tabkeeper-shutdown');
  expect(finding).toMatchObject({ outcome: 'nothingWrong', causes: [] });
});

test.each(['apache-shutdown', 'healthy'])(
  '%s: a shutdown of all Apache servers may be a failure',
  async (recording) => {
    const { finding } = await incidentOf(recording);
    expect(finding).toMatchObject({ outcome: 'cannotTell', unexplained: [] });
    expect(finding.summary).toMatch(
      new RegExp(`Server 1 stopped.*Server 2 stopped.*${CANNOT_TELL}`),
    );
  },
);

test.each(['3.8.0-with', '3.8.0-without', '3.9.6-with', '3.9.6-without'])(
  'healthy-%s-jetty blames nothing',
  async (name) => {
    const recording = `healthy-${name}-jetty`;
    const log = gunzipSync(readFileSync(join(INCIDENTS, recording, 'server.1.log.gz'))).toString();
    expect(log).toContain(
      name.endsWith('without') ? 'NoClassDefFoundError' : 'Started AdminServer',
    );
    const { finding, servers } = await incidentOf(recording);
    expect(servers[0]?.version).toBe(name.split('-')[0]);
    expect(finding).toMatchObject({ outcome: 'nothingWrong', causes: [], unexplained: [] });
  },
);

test.each([null, 1, 2, 3])(
  'a rolling restart is not reported as a problem (missing log: %s)',
  async (missing) => {
    const { finding } = await incidentOf('rolling-restart', missing);
    expect(finding).toMatchObject({ outcome: 'nothingWrong', causes: [], unexplained: [] });
  },
);

test.each(Object.entries(CAUSES))(
  '%s: one missing log does not lead to a wrong cause',
  async (recording, [, kind]) => {
    for (const missing of [1, 2, 3]) {
      const [cause] = (await incidentOf(recording, missing)).finding.causes;
      if (cause !== undefined && cause.certainty !== 'possible') expect(cause.kind).toBe(kind);
    }
  },
);
