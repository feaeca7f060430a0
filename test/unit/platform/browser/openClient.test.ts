import { expect, test } from 'vitest';
import { InvitePermissionError, openClient } from '../../../../src/platform/browser/openClient.ts';
import { Op, type ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { ErrorCode, KeeperError } from '../../../../src/core/wire/errorCodes.ts';
import { errorText } from '../../../../src/ui/panels/console/printing.ts';
import { problemOf } from '../../../../src/ui/views/znodes/problemText.ts';
import { writeGetDataResponse } from '../../../../src/core/wire/clientResponses.ts';
import { toBytes } from '../../../../src/core/wire/jute.ts';
import { type FakeConnection, type FakeRequest, fakeWorld } from '../../client/fakeServer.ts';
import { someStat } from '../../client/someStat.ts';

const clientWithoutDeletion = (): ZooKeeper =>
  openClient(fakeWorld().clientWorld, { addresses: ['server:2181'] }, 'vote');

test('a tab whose link lets it delete nothing may not do so in a multi either', async () => {
  const zk = clientWithoutDeletion();
  await expect(zk.delete('/a')).rejects.toThrow(InvitePermissionError);
  await expect(zk.multi([Op.create('/b'), Op.delete('/a')])).rejects.toThrow(InvitePermissionError);
});

test('such a tab also learns what is wrong with the operations of a multi', async () => {
  const zk = clientWithoutDeletion();
  for (const ops of [{ op: 'create' }, [undefined], undefined]) {
    const failed = zk.multi(ops as unknown as Parameters<typeof zk.multi>[0]);
    await expect(failed).rejects.toMatchObject({ code: ErrorCode.BadArguments });
    await expect(failed).rejects.toThrow('multi takes a list of operations');
  }
});

/** A page's client, whose server answers every request like this. */
function answeredClient(answer: (request: FakeRequest, connection: FakeConnection) => void) {
  const { clientWorld, server, simulation } = fakeWorld();
  server.onRequest = answer;
  const zk = openClient(clientWorld, { addresses: ['server:2181'] }, 'control');
  return { zk, simulation };
}

test('a page reads replies that are larger than other clients take', async () => {
  const data = new Uint8Array(20 * 1024 * 1024);
  const { zk, simulation } = answeredClient(({ xid }, connection) =>
    connection.reply(xid, 0, (writer) => writeGetDataResponse(writer, { data, stat: someStat })),
  );
  expect((await simulation.settle(zk.getData('/a'))).data).toHaveLength(data.length);
});

test('a page says that a reply was too large, not that the server stopped answering', async () => {
  const { zk, simulation } = answeredClient((_, connection) =>
    connection.raw(toBytes((writer) => writer.int(100_000_000))),
  );
  const reason = 'a frame of 100000000 bytes, and this client takes at most 66060288';
  const problem = await simulation.settle(problemOf(async () => void (await zk.getChildren('/a'))));
  expect(problem).toBe(`The server sent an unreadable reply: ${reason}.`);
  const error = await simulation.settle(zk.getChildren('/a').catch((caught: unknown) => caught));
  if (!(error instanceof KeeperError)) throw new Error('it was read');
  expect(errorText(error)).toBe(
    `ConnectionLoss for /a: the server sent an unreadable reply: ${reason}`,
  );
});

test('a page says that a request is too large, without an option that nobody can set there', async () => {
  const { zk } = answeredClient(() => {});
  const problem = await problemOf(async () => void (await zk.setData('/a', 'x'.repeat(0x100000))));
  expect(problem).toMatch(/^The request takes \d+ bytes, and servers accept 1048575\.$/);
});
