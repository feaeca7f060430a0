/**
 * A member of the ensemble, parsed from its `server.N` line, and the exact text of that line. The
 * text is sent in notifications and in NEWLEADER, and stored in `/zookeeper/config`
 * (`QuorumPeer.QuorumServer`).
 */

import type { Address } from '../ports/network.ts';
import type { Sid } from '../wire/ids.ts';
import { ConfigError } from './configError.ts';
import {
  ANY_IPV4_HOST,
  canonicalHost,
  isHost,
  joinHostPort,
  parsePort,
  splitHostAndPorts,
} from './hostPort.ts';

export type LearnerType = 'participant' | 'observer';

/** One network address of a server. A server has several only with `multiAddress.enabled`. */
export interface ServerEndpoint {
  readonly host: string;
  readonly quorumPort: number;
  readonly electionPort: number;
}

const SYNTAX =
  'host:quorumPort:electionPort[:participant|observer][;[[address:]clientPort][;[address:]secureClientPort]], IPv6 hosts in brackets';

export class QuorumServer {
  readonly sid: Sid;
  /** At least one, sorted by host as ZooKeeper prints them. */
  readonly endpoints: readonly [ServerEndpoint, ...ServerEndpoint[]];
  readonly type: LearnerType;
  /** The address for clients, `host:port`; null if the line has none. */
  readonly clientAddress: Address | null;
  /** The address for clients that use TLS; null if the line has none. */
  readonly secureClientAddress: Address | null;

  constructor(
    sid: Sid,
    endpoints: readonly [ServerEndpoint, ...ServerEndpoint[]],
    type: LearnerType = 'participant',
    clientAddress: Address | null = null,
    secureClientAddress: Address | null = null,
  ) {
    this.sid = sid;
    this.endpoints = endpoints;
    this.type = type;
    this.clientAddress = clientAddress;
    this.secureClientAddress = secureClientAddress;
  }

  /** The address on which this server accepts learners when it leads. Uses the first endpoint. */
  get quorumAddress(): Address {
    const [{ host, quorumPort }] = this.endpoints;
    return joinHostPort(host, quorumPort);
  }

  /** The address on which this server receives votes. Uses the first endpoint. */
  get electionAddress(): Address {
    const [{ host, electionPort }] = this.endpoints;
    return joinHostPort(host, electionPort);
  }

  get electionAddresses(): readonly Address[] {
    return this.endpoints.map(({ host, electionPort }) => joinHostPort(host, electionPort));
  }

  /** The value of the `server.N` line, byte for byte as ZooKeeper writes it. */
  toString(): string {
    const addresses = this.endpoints
      .map(
        ({ host, quorumPort, electionPort }) => `${joinHostPort(host, quorumPort)}:${electionPort}`,
      )
      .join('|');
    const server = `${addresses}:${this.type}`;
    const { clientAddress, secureClientAddress } = this;
    if (secureClientAddress !== null)
      return `${server};${clientAddress ?? ''};${secureClientAddress}`;
    return clientAddress === null ? server : `${server};${clientAddress}`;
  }
}

/**
 * Parses the value of a `server.N` line.
 * @param line the line's number, for the error
 * @throws ConfigError
 */
export function parseQuorumServer(sid: Sid, value: string, line: number | null): QuorumServer {
  const fail = (what: string): never => {
    throw new ConfigError(line, `server.${sid}=${value}: ${what}; expected ${SYNTAX}`);
  };
  const [serverPart = '', clientPart = '', securePart = '', ...extra] = value.split(';');
  if (extra.length > 0) return fail('there are more than two ";"');
  const parts = serverPart.split('|').map((address) => parseEndpoint(address.trim(), fail));
  const [first, ...others] = parts;
  if (first === undefined) return fail('there is no address');
  const endpoints = [first.endpoint, ...others.map((part) => part.endpoint)].sort((a, b) =>
    a.host < b.host ? -1 : a.host > b.host ? 1 : 0,
  );
  const [firstEndpoint, ...otherEndpoints] = endpoints;
  if (firstEndpoint === undefined) return fail('there is no address');
  const types = new Set(parts.flatMap((part) => (part.type === null ? [] : [part.type])));
  if (types.size > 1) return fail('its addresses specify different roles');
  const [type = 'participant'] = types;
  return new QuorumServer(
    sid,
    [firstEndpoint, ...otherEndpoints],
    type,
    parseClient(clientPart.trim(), fail),
    parseClient(securePart.trim(), fail),
  );
}

type Fail = (what: string) => never;

function parseEndpoint(
  text: string,
  fail: Fail,
): { readonly endpoint: ServerEndpoint; readonly type: LearnerType | null } {
  const [host, quorum, election, role, ...extra] = splitHostAndPorts(text) ?? [];
  if (host === undefined || quorum === undefined || election === undefined || extra.length > 0) {
    return fail(`"${text}" has the wrong number of parts`);
  }
  if (host === '') return fail('the host is missing');
  if (!isHost(host)) return fail(`"${host}" is not a host name`);
  const quorumPort = parsePort(quorum);
  if (quorumPort === null)
    return fail(`the quorum port "${quorum}" is not a number from 1 to 65535`);
  const electionPort = parsePort(election);
  if (electionPort === null) {
    return fail(`the election port "${election}" is not a number from 1 to 65535`);
  }
  if (quorumPort === electionPort) return fail('the quorum and election ports must differ');
  const endpoint = { host: canonicalHost(host), quorumPort, electionPort };
  return { endpoint, type: role === undefined ? null : parseLearnerType(role, fail) };
}

function parseLearnerType(text: string, fail: Fail): LearnerType {
  const type = text.trim().toLowerCase();
  if (type === 'participant' || type === 'observer') return type;
  return fail(`"${text}" is not a valid role`);
}

function parseClient(text: string, fail: Fail): Address | null {
  if (text === '') return null;
  const parts = splitHostAndPorts(text) ?? [];
  const [first, second, ...extra] = parts;
  if (first === undefined || extra.length > 0) return fail(`"${text}" is not a client address`);
  const port = parsePort(second ?? first);
  if (port === null)
    return fail(`the client port "${second ?? first}" is not a number from 1 to 65535`);
  return joinHostPort(second === undefined ? ANY_IPV4_HOST : canonicalHost(first), port);
}
