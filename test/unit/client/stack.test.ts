import { expect, test } from 'vitest';
import { ErrorCode } from '../../../src/core/wire/errorCodes.ts';
import { fakeWorld } from './fakeServer.ts';

test.each(['create', 'getData', 'getChildren', 'delete', 'sync'] as const)(
  'the stack of a failed %s names the function that awaited it',
  async (method) => {
    const { server, zk, connected, simulation } = fakeWorld();
    await connected();
    server.onRequest = ({ xid }, connection) => connection.reply(xid, ErrorCode.NoAuth);
    async function usersFunction(): Promise<void> {
      await zk[method]('/a');
    }
    await expect(simulation.settle(usersFunction())).rejects.toMatchObject({
      stack: expect.stringMatching(/^KeeperError: NoAuth for \/a[^]*usersFunction/),
    });
  },
);
