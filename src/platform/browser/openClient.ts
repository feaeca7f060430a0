/** Opens the ZooKeeper clients of a room's page. They delete znodes only if the tab's invite link allows it. */

import { checkedOps } from '../../client/checkedOps.ts';
import { ZooKeeper, type ZooKeeperOptions } from '../../client/zooKeeper.ts';
import { MAX_QUEUED_BYTES } from '../../room/transport/byteSocket.ts';
import type { World } from '../../core/ports/world.ts';
import { mayDeleteData, type RoomRight } from '../../room/membership/invites/roomLink.ts';
import { ErrorCode, hasCode, KeeperError } from '../../core/wire/errorCodes.ts';
import type { MultiOp, MultiResult } from '../../core/wire/multiRecords.ts';
import { requestPersistenceQuietly } from './disk/storagePersistence.ts';
import { OpCode } from '../../core/wire/opCodes.ts';

/**
 * Maximum size of a reply, such as the children of a very large znode. It equals the send queue limit of a tab's
 * server, minus 1 MiB for other replies.
 */
const MAX_REPLY_BYTES = MAX_QUEUED_BYTES - 1024 * 1024;

export function openClient(
  world: Pick<World, 'clock' | 'network' | 'random'>,
  options: ZooKeeperOptions,
  right: RoomRight,
): ZooKeeper {
  const limited = { ...options, maxReplyBytes: MAX_REPLY_BYTES };
  if (right === 'watch') return new ViewerClient(world, limited);
  return mayDeleteData(right) ? new PageClient(world, limited) : new NoDeleteClient(world, limited);
}

/** The operation is refused, and the message says what this tab's invite link has to do with it. */
export class InvitePermissionError extends KeeperError {
  constructor(path: string, reason = 'this tab’s link does not let it delete nodes') {
    super(ErrorCode.NoAuth, path, reason);
  }
}

export const mayDeleteWith = (client: ZooKeeper): boolean => !(client instanceof NoDeleteClient);

/** @throws InvitePermissionError */
export function checkMayDelete(client: ZooKeeper, path: string): void {
  if (!mayDeleteWith(client)) throw new InvitePermissionError(path);
}

/** Once there is something to lose, the browser is asked to keep it. */
class PageClient extends ZooKeeper {
  override create(...args: Parameters<ZooKeeper['create']>): ReturnType<ZooKeeper['create']> {
    requestPersistenceQuietly();
    return super.create(...args);
  }

  override setData(...args: Parameters<ZooKeeper['setData']>): ReturnType<ZooKeeper['setData']> {
    requestPersistenceQuietly();
    return super.setData(...args);
  }

  override multi(ops: readonly MultiOp[]): Promise<readonly MultiResult[]> {
    requestPersistenceQuietly();
    return super.multi(ops);
  }
}

class NoDeleteClient extends PageClient {
  override delete(path: string): Promise<void> {
    return Promise.reject(new InvitePermissionError(path));
  }

  override async multi(ops: readonly MultiOp[]): Promise<readonly MultiResult[]> {
    const deletion = checkedOps(ops).find(({ type }) => type === OpCode.delete);
    if (deletion !== undefined) throw new InvitePermissionError(deletion.path);
    return super.multi(ops);
  }
}

/** The servers answer NoAuth both for "Viewers cannot edit" and for an ACL, so the message must not blame the ACL alone. */
class ViewerClient extends NoDeleteClient {
  override create(...args: Parameters<ZooKeeper['create']>): ReturnType<ZooKeeper['create']> {
    return super.create(...args).catch(explainNoAuth(args[0]));
  }

  override setData(...args: Parameters<ZooKeeper['setData']>): ReturnType<ZooKeeper['setData']> {
    return super.setData(...args).catch(explainNoAuth(args[0]));
  }

  override setACL(...args: Parameters<ZooKeeper['setACL']>): ReturnType<ZooKeeper['setACL']> {
    return super.setACL(...args).catch(explainNoAuth(args[0]));
  }
}

const explainNoAuth =
  (path: string) =>
  (error: unknown): never => {
    if (!hasCode(error, ErrorCode.NoAuth)) throw error;
    throw new InvitePermissionError(
      path,
      'viewers cannot edit in this room, or an ACL forbids this write',
    );
  };
