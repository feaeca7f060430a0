/** The violations of ZooKeeper's guarantees that a client can observe, and their descriptions. */

/** The client and the time of an event. */
export interface ClientTimestamp {
  readonly client: string;
  readonly timeMs: number;
}

/** A violation that `client` observed on the znode `path` at `timeMs`. */
export type ClientViolation = ClientTimestamp & { readonly path: string } & (
    | {
        /**
         * An acknowledged write is missing: it was lost, the server has been stale for too long, or
         * the server is behind what the client has already seen.
         */
        readonly kind: 'lostWrite' | 'staleRead' | 'wentBack';
        readonly write: ClientTimestamp;
        /** The data that was written, and the data on the server. Null means that there is no znode. */
        readonly expected: string | null;
        readonly actual: string | null;
        readonly server: number;
        readonly isLeader: boolean;
      }
    /** Two clients successfully created the same znode. */
    | { readonly kind: 'duplicateCreate'; readonly first: ClientTimestamp }
    /** An ephemeral znode outlived its session, which ended at `owner.timeMs`. */
    | { readonly kind: 'orphanedEphemeral'; readonly owner: ClientTimestamp }
    /** The client's server is serving but has not replied in time. */
    | { readonly kind: 'noReply'; readonly sentMs: number; readonly server: number }
  );

export function describeViolation(violation: ClientViolation): string {
  const { path, timeMs } = violation;
  const client = capitalize(violation.client);
  switch (violation.kind) {
    case 'lostWrite': {
      const { write, expected, actual, server, isLeader } = violation;
      const found =
        actual === null
          ? `On that server, ${path} does not exist.`
          : `On that server, ${path} is ${actual}.`;
      const role = isLeader
        ? `Server ${server} is now the leader.`
        : `${client} is now connected to server ${server}.`;
      return `${describeWrite(write, path, expected)} ${role} ${found}`;
    }
    case 'staleRead': {
      const { write, expected, actual, server } = violation;
      const delay = formatSeconds(timeMs - write.timeMs);
      const read =
        actual === null
          ? `${delay} later, server ${server} still tells ${client} that ${path} does not exist.`
          : `${delay} later, server ${server} still tells ${client} that ${path} is ${actual}.`;
      return `${describeWrite(write, path, expected)} ${read}`;
    }
    case 'wentBack': {
      const { write, expected, actual, server } = violation;
      const read =
        actual === null
          ? `${client} has moved to server ${server}, which is behind and says that ${path} does not exist.`
          : `${client} has moved to server ${server}, which is behind and says that ${path} is ${actual}.`;
      return `${describeWrite(write, path, expected)} ${read} The leader still has the write.`;
    }
    case 'duplicateCreate':
      return `${capitalize(violation.first.client)} created ${path} at ${formatMs(violation.first.timeMs)}. ${client} created it too at ${formatMs(timeMs)}, and both were told that they succeeded.`;
    case 'orphanedEphemeral':
      return `${capitalize(violation.owner.client)}'s session ended at ${formatMs(violation.owner.timeMs)}. Its ephemeral znode ${path} still exists, so ${client} cannot create it.`;
    case 'noReply':
      return `${client} sent a request for ${path} at ${formatMs(violation.sentMs)}. Server ${violation.server} is serving, but has not replied after ${formatSeconds(timeMs - violation.sentMs)}.`;
  }
}

function describeWrite(
  { client, timeMs }: ClientTimestamp,
  path: string,
  data: string | null,
): string {
  return data === null
    ? `${capitalize(client)} deleted ${path}, which was acknowledged at ${formatMs(timeMs)}.`
    : `${capitalize(client)} wrote ${data} to ${path}, which was acknowledged at ${formatMs(timeMs)}.`;
}

const formatMs = (timeMs: number): string =>
  `${timeMs.toLocaleString('en', { maximumFractionDigits: 1 })} ms`;

const formatSeconds = (durationMs: number): string =>
  `${(durationMs / 1000).toLocaleString('en', { maximumFractionDigits: 1 })} s`;

export function capitalize(name: string): string {
  const [first = '', ...rest] = name;
  return first.toUpperCase() + rest.join('');
}
