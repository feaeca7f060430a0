/** A real ensemble's film, as the chart of clients, the replay and Messages show it. */

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { beforeAll, expect, test } from 'vitest';
import { OpCode } from '../../../../../src/core/wire/opCodes.ts';
import { sid } from '../../../../../src/core/wire/ids.ts';
import { MESSAGE_KINDS } from '../../../../../src/events/model/timeline/messages.ts';
import { Timeline } from '../../../../../src/events/model/timeline/timeline.ts';
import { buildReplay } from '../../../../../src/events/narration/replay/buildReplay.ts';
import { findOpening } from '../../../../../src/events/narration/sentences/filmOpening.ts';
import { formatTxnLabel } from '../../../../../src/events/narration/words/writeText.ts';
import { type Film, readFilm } from '../../../../../src/events/recording/film/film.ts';
import { withoutValues } from '../../../../../src/events/recording/past/withoutValues.ts';
import { Op } from '../../../../../src/platform/node/client.ts';
import { Ensemble } from '../../../../../src/testing/ensemble.ts';
import { serversByEnsemble } from '../../../../../src/testing/ensembleServers.ts';
import { unwatched } from '../../../../../src/ui/base/scheduling/longWork.ts';
import { fitLabel } from '../../../../../src/ui/views/logs/logText.ts';
import {
  filterClientRows,
  findClientNote,
  listClientNames,
  listClientRows,
} from '../../../../../src/ui/views/messages/clientRows.ts';
import { rowsAsSvg } from '../../../../../src/ui/views/messages/exportSequence.ts';
import { parseMessage } from '../../../../../src/ui/views/messages/messageFields.ts';
import { filterRows } from '../../../../../src/ui/views/messages/sequenceFilter.ts';
import { Lanes } from '../../../../../src/ui/views/messages/sequenceLayout.ts';

let film: Film;
let timeline: Timeline;

function toTimeline(records: Film['records']): Timeline {
  const built = new Timeline({ self: film.self, membership: film.membership, isLab: true });
  built.add({ sid: sid(0), records, missedCount: 0 });
  return built;
}

beforeAll(async () => {
  await using ensemble = await Ensemble.start({ servers: 3, filmData: true });
  const [server = 1] = await ensemble.followers();
  const till = await ensemble.connect({ name: 'till', server });
  const shop = await ensemble.connect({ name: 'shop' });
  await shop.multi([Op.create('/a'), Op.create('/b')]);
  // A short test would have no gap.
  await Promise.all(Array.from({ length: 60 }, () => shop.exists('/a')));
  await expect(till.setData('/missing', 'a value')).rejects.toThrow('NoNode');
  for (let count = 0; count < 4; count++) await shop.setData('/a', 'a value');
  await ensemble.loseReply();
  await expect(till.create('/order')).rejects.toThrow('ConnectionLoss');
  await ensemble.expire('shop');
  serversByEnsemble.get(ensemble)?.film.fail('on purpose');
  const folder = await mkdtemp(join(tmpdir(), 'film-'));
  await ensemble.saveFilm(join(folder, 'film'));
  film = readFilm(gunzipSync(await readFile(join(folder, 'film'))).toString());
  await rm(folder, { recursive: true });
  timeline = toTimeline(film.records);
});

const proposalOf = (path: string) =>
  film.records.flatMap(({ event, timeMs }) =>
    event.type === 'proposed' && event.paths?.includes(path) ? { ...event, timeMs } : [],
  )[0] ?? expect.unreachable();

const CLIENTS = { names: ['till', 'shop'], timeText: () => '1.0 s' };
const NO_FILTER = { query: '', session: '', details: false };

/** What a step adds on a busy machine. */
const DELAY = / \((sent|answered) at .*\)/;

function stepsFor(filter: Partial<typeof NO_FILTER>): readonly string[] {
  const rows = filterClientRows(listClientRows(timeline.rows, 0), { ...NO_FILTER, ...filter });
  return rows.flatMap(({ record: { event } }) =>
    event.type === 'note' && event.client ? event.text.replace(DELAY, '') : [],
  );
}

test('the film opens at the failure, with a lane for each client', () => {
  const failure = film.records.find(({ event }) => event.type === 'note' && event.failed);
  expect(findOpening(film)).toMatchObject({ atMs: failure?.timeMs, fault: null });
  expect(listClientNames(timeline.rows)).toEqual(CLIENTS.names);
  const { heads } = new Lanes([1, 2, 3], 60, undefined, CLIENTS);
  expect(heads.map(({ text }) => text)).toEqual(['till', 'Ensemble', 'shop']);
});

test('the chart has the report’s steps, and a search finds the others', () => {
  const multi = 'shop: multi (create /a, create /b)';
  expect(stepsFor({})).toContain('shop: its session expired');
  expect(stepsFor({})).not.toContain(multi);
  expect(stepsFor({ details: true })).toContain(multi);
  expect(stepsFor({ query: '/b' })).toEqual([multi]);
  const id = proposalOf('/order').sessionId.toString(16);
  expect(stepsFor({ session: id })).toEqual(stepsFor({ session: 'till' }));
  expect(stepsFor({ session: id }).join()).toMatch(/^till: (?!.*shop)/);
});

test('the chart shows a gap for the steps that it leaves out', () => {
  const [shown, all] = [stepsFor({}), stepsFor({ details: true })];
  const gaps = shown.flatMap((text) => /^… (\d+) steps?$/.exec(text)?.[1] ?? []).map(Number);
  expect(gaps).not.toEqual([]);
  expect(gaps.reduce((sum, count) => sum + count, shown.length - gaps.length)).toBe(all.length);
});

test('a lost reply is an arrow back that stops short, also in the exported image', async () => {
  const rows = listClientRows(timeline.rows, 0);
  const lost =
    rows.find((row) => findClientNote(row)?.kind === 'lostReply') ?? expect.unreachable();
  expect(new Lanes([], 60, undefined, CLIENTS).arrowsOf(lost)).toMatchObject([
    { from: 10, to: 30, fate: 'arrived' },
    { from: 30, to: 20, fate: 'lost' },
  ]);
  const options = { sids: [], remPerMs: 0, clients: CLIENTS, colorOf: String };
  const svg = await (await rowsAsSvg([lost], options, unwatched)).text();
  expect(svg).toMatch(/>till<.*>Ensemble<.*loseReply dropped the reply.*stroke="danger"/);
});

test('the replay of a write says that its reply was lost only if it was', () => {
  const clientAfter = (path: string) => {
    const { zxid, timeMs } = proposalOf(path);
    return buildReplay(timeline, { kind: 'write', zxid, atMs: timeMs + 1 }).steps.at(-1)?.client;
  };
  expect(clientAfter('/order')).toMatchObject({ hasReply: false, isReplyLost: true });
  expect(clientAfter('/a')).toMatchObject({ hasReply: true });
});

test('a multi is called one, even without its payload', () => {
  const { zxid } = proposalOf('/b');
  const reported = film.records.map((record) => {
    const { event } = record;
    // As a room's server lists it in its outline.
    return event.type === 'applied' && event.zxid === zxid
      ? { ...record, event: { ...event, path: '/a', writeType: OpCode.create } }
      : withoutValues(record);
  });
  const label = toTimeline(reported).labels.find(zxid, Infinity) ?? expect.unreachable();
  expect(fitLabel(label, 30)).toBe('multi /a +1');
  expect(formatTxnLabel(label)).toBe('create /a and 1 more in a multi');
});

test('Messages, filtered by the path of a refused write, shows the refusal', () => {
  const rows = filterRows(timeline, {
    kinds: new Set(MESSAGE_KINDS.filter((kind) => kind !== 'ping')),
    marks: true,
    details: false,
    quietSessions: false,
    sids: new Set([1, 2, 3]),
    session: '',
    query: '/missing',
  });
  const kinds = new Set(rows.map((row) => row.type === 'message' && row.kind));
  expect([...kinds].sort()).toEqual(['ack', 'commit', 'proposal', 'request']);
});

test('a value that a recording has left out is called that', () => {
  const names = film.records
    .map(withoutValues)
    .flatMap(({ event }) => (event.topic === 'packet' ? parseMessage(event).fields : []))
    .map(({ name }) => name);
  expect(names).toContain('left out');
  expect(names).not.toContain('unreadable');
});
