/** A job or a file outside ZooKeeper, which clients use a lock to protect. ZooKeeper cannot stop anyone from using it. */

import type { Zxid } from '../../../core/wire/ids.ts';

export interface Resource {
  /** A fenced file rejects a token that is lower than one it has already seen. */
  readonly kind: 'job' | 'file' | 'fencedFile';
  readonly name: string;
  readonly uses: readonly ResourceUse[];
}

export interface ResourceUse {
  readonly client: string;
  /** The fencing token: the zxid that created the client's lock. Null if it never had one. */
  readonly token: Zxid | null;
  /** `duplicate`: the job had already been run. `lost`: a client with an older token overwrote this write. */
  readonly result: 'done' | 'duplicate' | 'lost' | 'rejected';
}

/** Returns the resource after the client has run the job or written the file. */
export function useResource(resource: Resource, client: string, token: Zxid | null): Resource {
  const { kind, uses } = resource;
  const add = (result: ResourceUse['result'], earlier = uses): Resource => ({
    ...resource,
    uses: [...earlier, { client, token, result }],
  });
  if (kind === 'job') return add(uses.length > 0 ? 'duplicate' : 'done');
  const isNewer = (use: ResourceUse): boolean =>
    use.result === 'done' && (use.token ?? 0n) > (token ?? 0n);
  if (kind === 'fencedFile' && uses.some(isNewer)) return add('rejected');
  return add(
    'done',
    uses.map((use) => (isNewer(use) ? { ...use, result: 'lost' } : use)),
  );
}
