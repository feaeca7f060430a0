/** A staged incident gives the same result in every layout and behind every log collector. */

import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import type { Incident } from '../../../../src/extras/diagnose/incident.ts';
import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';
import { file } from './serverLogs.ts';

interface Entry {
  readonly date: string;
  /** With a decimal comma. */
  readonly time: string;
  readonly level: string;
  readonly thread: string;
  readonly logger: string;
  readonly message: string;
  readonly trace: string[];
  readonly original: string;
}

const ENTRY = /^(\S+) (\S+) \[myid:\d*\] - (\w+) +\[(.*?):([\w$]+)@\d+\] - (.*)$/;

function entriesOf(incident: string, server: number): readonly Entry[] {
  const path = `test/unit/extras/diagnose/incidents/${incident}/server.${server}.log.gz`;
  const entries: Entry[] = [];
  for (const original of gunzipSync(readFileSync(path)).toString().trimEnd().split('\n')) {
    const [, date, time = '', level = '', thread = '', name, message = ''] =
      ENTRY.exec(original) ?? [];
    const logger = `org.apache.zookeeper.server.${name}`;
    if (date === undefined) entries.at(-1)?.trace.push(original);
    else entries.push({ date, time, level, thread, logger, message, trace: [], original });
  }
  return entries;
}

type Layout = (entry: Entry, server: number) => string;

const dotted = ({ time }: Entry): string => time.replace(',', '.');
const iso = (entry: Entry): string => `${entry.date}T${dotted(entry)}Z`;
const text =
  (first: (entry: Entry) => string): Layout =>
  (entry) =>
    [first(entry), ...entry.trace].join('\n');
const collected =
  (layout: Layout, wrap: (line: string, entry: Entry, server: number) => string): Layout =>
  (entry, server) =>
    layout(entry, server)
      .split('\n')
      .map((line) => wrap(line, entry, server))
      .join('\n');

const own = text((e) => e.original);
const pulsar = text(
  (e) => `${dotted(e)} [${e.thread}] ${e.level.padEnd(5)} ${e.logger} - ${e.message}`,
);
const logstash: Layout = (e) =>
  JSON.stringify({
    '@timestamp': iso(e),
    message: e.message,
    logger_name: e.logger,
    thread_name: e.thread,
    level: e.level,
    stack_trace: e.trace.join('\n'),
  });
const journald = (line: string, e: Entry, server: number): string =>
  `Dec ${e.date.slice(8)} ${e.time.slice(0, 8)} zk${server} java[812]: ${line}`;
const dockerFile = (line: string, e: Entry): string =>
  JSON.stringify({ log: `${line}\n`, stream: 'stdout', time: iso(e) });

const WITH_THREADS: Readonly<Record<string, Layout>> = {
  Strimzi: text((e) => `${e.date} ${e.time} ${e.level} ${e.message} (${e.logger}) [${e.thread}]`),
  'Pulsar, without dates': pulsar,
  NiFi: text((e) => `${e.date} ${e.time} ${e.level} [${e.thread}] ${e.logger} ${e.message}`),
  'columns between bars': text(
    (e) => `${e.date} ${e.time} | ${e.level.padEnd(5)} | ${e.thread} | ${e.message} | ${e.logger}`,
  ),
  'the level first': text(
    (e) => `[${e.level.padEnd(5)}] ${e.date} ${dotted(e)} [${e.thread}] ${e.logger} - ${e.message}`,
  ),
  'Logstash JSON': logstash,
  'ECS JSON': (e) =>
    JSON.stringify({
      '@timestamp': iso(e),
      'log.level': e.level,
      message: e.message,
      process: { thread: { name: e.thread } },
      'error.stack_trace': e.trace.join('\n'),
    }),
  'journald around Pulsar': collected(pulsar, journald),
  'journald around JSON': collected(logstash, journald),
  'journalctl -o json': collected(own, (line, e, server) =>
    JSON.stringify({
      __REALTIME_TIMESTAMP: `${Date.parse(iso(e))}000`,
      _HOSTNAME: `zk${server}`,
      PRIORITY: '6',
      MESSAGE: line,
    }),
  ),
  'rsyslog, which escapes tabs': collected(own, (line, e, server) =>
    journald(line.replace('\t', '#011'), e, server),
  ),
  'RFC 5424': collected(
    own,
    (line, e, server) => `<30>1 ${iso(e)} zk${server} java 812 - - ${line}`,
  ),
  'Docker’s json-file around JSON': collected(logstash, dockerFile),
  'docker compose logs -t': collected(
    pulsar,
    (line, e, server) => `zk${server}-1  | ${iso(e).replace('Z', '000000Z')} ${line}`,
  ),
  'kubectl logs --prefix around JSON': collected(
    logstash,
    (line, _, server) => `[pod/zk-${server}/zookeeper] ${line}`,
  ),
  'CRI, with split lines': collected(
    own,
    (line, e) => `${iso(e)} stdout P ${line.slice(0, 30)}\n${iso(e)} stdout F ${line.slice(30)}`,
  ),
  'grep -n': collected(own, (line, _, server) => `zk${server}.log:12:${line}`),
  'grep -n -A': collected(own, (line, e, server) =>
    line === e.original ? `zk${server}.log:9:${line}` : `zk${server}.log-10-${line}`,
  ),
  stern: collected(own, (line, _, server) => `\x1b[32mzk-${server}\x1b[0m zookeeper ${line}`),
  'a time in brackets': collected(own, (line, e) => `[${iso(e)}] ${line}`),
  'a time and a name': collected(own, (line, e, server) => `${iso(e)} zk-${server} ${line}`),
  'a time and a level': collected(own, (line, e) => `${iso(e)} INFO ${line}`),
  'the header before every line': (e) =>
    [e.message, ...e.trace]
      .filter((line) => line !== '')
      .map((line) => `${iso(e)} [${e.thread}] ${e.level} ${e.logger} - ${line}`)
      .join('\n'),
  'an indented paste': collected(own, (line) => `    ${line}`),
};

const WITHOUT_THREADS: Readonly<Record<string, Layout>> = {
  'Kafka and Confluent': text((e) => `[${e.date} ${e.time}] ${e.level} ${e.message} (${e.logger})`),
  Homebrew: text(
    (e) =>
      `${e.date} ${e.time.slice(0, 8)} ${e.logger.replace(/.*\./, '')} [${e.level}] ${e.message}`,
  ),
  Cloudera: text((e) => `${e.date} ${e.time} ${e.level} ${e.logger}: ${e.message}`),
  'Spring Boot 2': text(
    (e) =>
      `${e.date} ${dotted(e)} ${e.level.padStart(5)} 12 --- [${e.thread.slice(-15).padStart(15)}] ${e.logger.slice(-40).padEnd(40)} : ${e.message}`,
  ),
  'Spring Boot 3': text(
    (e) =>
      `${iso(e)} ${e.level.padStart(5)} 12 --- [shop] [${e.thread.slice(-15).padStart(15)}] ${e.logger.slice(-40).padEnd(40)} : ${e.message}`,
  ),
};

describe.each(['cut-link', 'paused-process', 'full-disk'])('%s', (incident) => {
  const logs = [1, 2, 3].map((server) => entriesOf(incident, server));
  const read = (layout: Layout): Promise<Incident> =>
    new IncidentHost().read(
      logs.map((entries, at) =>
        file(`${'abc'[at]}.log`, entries.map((entry) => layout(entry, at + 1)).join('\n')),
      ),
      () => {},
    );
  const verdict = ({ finding, servers }: Incident): object => ({
    myids: servers.map(({ myid }) => myid),
    causes: finding.causes.map(({ kind, certainty, title }) => [kind, certainty, title]),
    unexplained: finding.unexplained.map(({ level, count, exception }) => [
      level,
      count,
      exception,
    ]),
  });
  const expected = read(own);

  test.each(Object.entries(WITH_THREADS))('%s gives the same causes', async (_, layout) => {
    expect(verdict(await read(layout))).toEqual(verdict(await expected));
  });

  test.each(Object.entries(WITHOUT_THREADS))('%s blames the same servers', async (_, layout) => {
    const [cause] = (await expected).finding.causes;
    const { finding, servers } = await read(layout);
    expect(servers.map(({ myid }) => myid)).toEqual([1, 2, 3]);
    expect(finding.causes[0]).toMatchObject({ kind: cause?.kind, servers: cause?.servers });
  });
});

test.each(['cut-link', 'paused-process', 'slow-disk', 'overlapping-restarts'])(
  '%s: one log without thread names accuses no server that it would not accuse with them',
  async (incident) => {
    const accused = async (server: number, layout: Layout): Promise<readonly string[]> => {
      const log = entriesOf(incident, server).map((entry) => layout(entry, server));
      const { finding } = await new IncidentHost().read([file('a.log', log.join('\n'))], () => {});
      return finding.causes.flatMap(({ kind, title }) =>
        (title.match(/(?<=[Ss]erver )\d+/g) ?? []).map((id) => `${kind} ${id}`),
      );
    };
    for (const server of [1, 2, 3]) {
      const allowed = await accused(server, own);
      for (const layout of Object.values(WITHOUT_THREADS)) {
        expect(allowed).toEqual(expect.arrayContaining([...(await accused(server, layout))]));
      }
    }
  },
);
