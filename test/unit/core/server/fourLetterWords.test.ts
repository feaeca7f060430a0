import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { versionText } from '../../../../src/core/server/fourLetterWords.ts';
import { writeCreateRequest, writeReadRequest } from '../../../../src/core/wire/clientRequests.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import { OPEN_ACL_UNSAFE } from '../../../../src/core/wire/dataRecords.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import { TestServer } from './testServer.ts';

const goldenUrl = new URL('../../../golden/fourlw/', import.meta.url);

/** An empty recording cannot tell an unknown word from an empty answer. */
function golden(role: string, word: string): string {
  const text = readFileSync(new URL(`${role}/${word}.txt`, goldenUrl), 'utf8');
  if (text === '') throw new Error(`the recording of ${word} is empty`);
  return text;
}

function ask(testServer: TestServer, word: string): string {
  const link = testServer.dial();
  link.write(new TextEncoder().encode(word));
  link.untilClosed();
  return link.text;
}

/** A server like the recorded one, with one client that created an ephemeral node and watches two paths. */
function busyServer(): TestServer {
  const testServer = new TestServer();
  const client = testServer.connect(8_000);
  client.call(OpCode.create, (writer) => {
    const flags = CreateMode.EPHEMERAL;
    writeCreateRequest(writer, { path: '/e', data: null, acl: OPEN_ACL_UNSAFE, flags });
  });
  for (const path of ['/e', '/zookeeper']) {
    client.call(OpCode.getData, (writer) => {
      writeReadRequest(writer, { path, watch: true });
    });
  }
  return testServer;
}

/** The text with all numbers, ids, paths and dates replaced. */
const shape = (text: string): string =>
  text
    .replace(/^(Zookeeper version|zookeeper.version|dataDir|dataLogDir)([:=]).*$/gm, '$1$2V')
    .replace(/[A-Z][a-z]{2} [A-Z][a-z]{2} \d\d \d\d:\d\d:\d\d [A-Z]+ \d{4}/g, 'DATE')
    .replace(/\/[\d.]+:\d+/g, '/ADDRESS')
    .replace(/\/[a-z/]+$/gm, '/PATH')
    .replace(/lop=[A-Z]+/g, 'lop=OP')
    .replace(/0x[0-9a-f]+/g, '0xN')
    .replace(/\d+(\.\d+)?/g, 'N');

/** The text without the lines that repeat for each client or node. */
const uniqueLines = (text: string): string => [...new Set(shape(text).split('\n'))].join('\n');

describe('the answers have the format of ZooKeeper’s', () => {
  test.for(['srvr', 'stat', 'conf', 'dirs', 'wchs', 'crst', 'srst', 'isro', 'ruok', 'cons'])(
    '%s',
    (word) => {
      expect(uniqueLines(ask(busyServer(), word))).toBe(uniqueLines(golden('standalone', word)));
    },
  );

  test.for(['wchc', 'wchp'])('%s', (word) => {
    expect(uniqueLines(ask(busyServer(), word))).toBe(uniqueLines(golden('leader', word)));
    expect(ask(new TestServer(), word)).toBe(golden('standalone', word));
  });

  test('conf names the folders that hold the files', () => {
    for (const text of [ask(busyServer(), 'conf'), golden('standalone', 'conf')]) {
      expect(text.match(/^data(Log)?Dir=.*[^/]\/version-2$/gm)).toHaveLength(2);
    }
  });

  test('dump', () => {
    expect(uniqueLines(ask(busyServer(), 'dump'))).toBe(uniqueLines(golden('leader', 'dump')));
  });

  test("mntr has ZooKeeper's names in ZooKeeper's order, and no other", () => {
    const names = (text: string): string[] =>
      text.split('\n').flatMap((line) => (line === '' ? [] : [line.split('\t')[0] ?? '']));
    // The recording is of 3.8.0. The interop suite compares the counters that 3.10 added.
    const isNew = (name: string): boolean => /^zk_(op_count|ttl_node)_/.test(name);
    const ours = names(ask(busyServer(), 'mntr')).filter((name) => !isNew(name));
    const theirs = names(golden('standalone', 'mntr'));
    expect(ours.length).toBeGreaterThan(50);
    expect(ours.filter((name) => !theirs.includes(name))).toEqual([]);
    const isSummary = (name: string): boolean => /^zk_(avg|min|max|cnt|sum)_/.test(name);
    const plain = ours.filter((name) => !isSummary(name));
    expect(plain).toEqual(theirs.filter((name) => plain.includes(name)));
  });

  test.for(['conf', 'cons', 'dump', 'isro', 'mntr', 'ruok', 'srvr', 'stat'])(
    '%s of a server that does not serve',
    (word) => {
      const testServer = new TestServer({ serving: false });
      expect(ask(testServer, word)).toBe(golden('not-serving', word));
    },
  );

  test.for(['ruok', 'stat'])('%s where only srvr is allowed', (word) => {
    const testServer = new TestServer({ whitelist: ['srvr'] });
    expect(ask(testServer, word)).toBe(golden('default-whitelist', word));
    expect(ask(testServer, 'srvr')).toContain('Mode: standalone');
  });

  test.for([[[]], [['ruok', 'mntr']]])(
    'srvr answers though the whitelist is %j',
    ([whitelist = []]) => {
      const testServer = new TestServer({ whitelist });
      expect(ask(testServer, 'srvr')).toContain('Mode: standalone');
      expect(ask(testServer, 'stat')).toBe(golden('default-whitelist', 'stat'));
    },
  );

  test('hash lists the digest at every 128th zxid', () => {
    const testServer = new TestServer();
    const client = testServer.connect(8_000);
    for (let count = 0; count < 300; count++) {
      client.call(OpCode.create, (writer) => {
        writeCreateRequest(writer, {
          path: `/n${count}`,
          data: null,
          acl: OPEN_ACL_UNSAFE,
          flags: CreateMode.PERSISTENT,
        });
      });
    }
    expect(ask(testServer, 'hash')).toMatch(/^80: \d+\n100: \d+\n$/);
  });

  test('a word outside the whitelist is refused if it is known, and otherwise gets no answer', () => {
    const testServer = new TestServer({ whitelist: [] });
    expect(ask(testServer, 'hash')).toContain('not in the whitelist');
    // ZooKeeper knows `stmk` (`no-trace-mask` in docs/fidelity.md). The others are no four-letter words there either.
    for (const word of ['icfg', 'lead', 'sync', 'stmk']) expect(ask(testServer, word)).toBe('');
  });
});

test('tools for ZooKeeper can read the version', () => {
  expect(versionText('0.1.0', '2026-11-23 18:00 UTC')).toMatch(
    /^\d+\.\d+\.\d+-tabkeeper-0\.1\.0, built on \d{4}-\d\d-\d\d \d\d:\d\d UTC$/,
  );
});

test('crst and srst reset the counters', () => {
  const testServer = busyServer();
  expect(ask(testServer, 'cons')).toContain('recved=4,sent=4,sid=');
  ask(testServer, 'crst');
  expect(ask(testServer, 'cons')).toContain('recved=0,sent=0,sid=');
  ask(testServer, 'srst');
  expect(ask(testServer, 'srvr')).toContain('Received: 1\nSent: 1\n');
});

test('envi prints the version and the details of its environment', () => {
  expect(ask(new TestServer(), 'envi')).toBe(
    'Environment:\nzookeeper.version=3.10.0-tabkeeper-0.0.0, built on 2026-11-23 18:00 UTC\nhost.name=server1\n',
  );
});
