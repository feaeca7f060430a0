/** Checks the `Authorization` header of a command that needs every permission on the root znode. */

import type { ZooKeeperServer } from '../server/zooKeeperServer.ts';
import { checkACL } from '../tree/acl.ts';
import { digestIds } from '../tree/authenticationProviders.ts';
import { x509Ids } from '../tree/x509Ids.ts';
import { Perms, type Id } from '../wire/dataRecords.ts';
import { encodeUtf8 } from '../wire/utf8.ts';
import type { CommandRequest } from './command.ts';

const PERMISSIONS = [Perms.READ, Perms.WRITE, Perms.CREATE, Perms.DELETE, Perms.ADMIN];

export interface Denial {
  readonly status: 401 | 403;
  readonly error: string;
}

/** Returns null if the request may proceed. */
export function authorize(server: ZooKeeperServer, request: CommandRequest): Denial | null {
  if (request.authorization === null) {
    return { status: 401, error: 'Auth info is missing for the command' };
  }
  const ids = authenticate(server, request.authorization, request);
  if (ids === null) return { status: 401, error: 'Not authenticated' };
  // As on the client port, every caller also has an `ip` id.
  if (!server.authentication.accepts([...ids, { scheme: 'ip', id: request.remoteHost }])) {
    return { status: 401, error: 'Not authenticated with a scheme that this server requires' };
  }
  const { acl } = server.db.tree.getACL('/');
  const isAllowed =
    server.options.skipACL || PERMISSIONS.every((permission) => checkACL(acl, permission, ids));
  return isAllowed ? null : { status: 403, error: 'Not authorized' };
}

/** The header is `digest user:password`, `ip` or `x509`. */
function authenticate(
  server: ZooKeeperServer,
  header: string,
  { remoteHost, certificateSubject }: CommandRequest,
): readonly Id[] | null {
  const [scheme, credential, ...rest] = header.split(' ');
  if (rest.length > 0) return null;
  if (scheme === 'ip') return [{ scheme, id: remoteHost }];
  if (scheme === 'x509' && certificateSubject !== null) {
    return x509Ids(certificateSubject, server.options.x509SuperUser);
  }
  if (scheme !== 'digest' || credential === undefined) return null;
  return digestIds(encodeUtf8(credential), server.options.superDigest);
}
