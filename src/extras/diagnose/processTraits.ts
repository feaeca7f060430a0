/**
 * Infers what no single line states: whether a client wrote a log, and whether a server has a
 * client port. Pure.
 */

import type { LogEntry } from './logEntries.ts';

const SERVER_LOGGER =
  /\bz(?:ookeeper)?\.s(?:erver)?\.|^(?:Quorum(?:Peer|Cnx)|ZooKeeperServer|(?:NIO|Netty)ServerCnxn|FastLeaderElection|FileTxn|Learner|(?:Leader|Follower|tabkeeper)$)/;
const SERVER_MESSAGE =
  /^(?:Server environment:|Established session 0x|Expiring session 0x|LOOKING$)/;
const CLIENT_LOGGER =
  /\bClientCnxn|\bZooKeeper(?:Client)?$|\bZkClient|\.curator\.|ConnectionStateManager|^kazoo\./;
/** Kafka is a client too, but most of its log files never mention ZooKeeper. */
const KAFKA_LOGGER = /^(?:kafka\.|org\.apache\.kafka\.|state\.change\.logger$)/;
/**
 * Matches a Kafka logger at the end of a message. A trailing logger stays in the message if its
 * name has only two parts or includes a line number.
 */
const KAFKA_MESSAGE = / \((?:org\.apache\.)?kafka\.[\w.$]+(?::\d+)?\)$/;
const CLIENT_MESSAGE =
  /^(?:Client environment:|Initiating client connection|Opening socket connection to server|Session establishment complete|Client session timed out|Session 0x\w+ for se)/;
/**
 * Matches lines that a server logs only after it has opened its client ports. One is for an
 * ensemble member, and the other for a standalone server.
 */
const PORTS_OPENED = /^(?:LOOKING$|Using checkIntervalMs=)/;

export class ProcessTraits {
  #hasServerLines = false;
  #hasClientLines = false;
  #awaitsClientPort = false;

  /**
   * Whether a client application wrote the log. An application that embeds a server logs both
   * client and server lines, and counts as a server.
   */
  get isClient(): boolean {
    return this.#hasClientLines && !this.#hasServerLines;
  }

  add({ logger, message, myid, thread }: LogEntry): void {
    // A missing `clientPort` is not yet an error. The port may still come from the server.N line,
    // or be a secure port.
    if (message === 'clientPort is not set') this.#awaitsClientPort = true;
    else if (message.startsWith('binding to port')) this.#awaitsClientPort = false;
    this.#hasServerLines ||=
      myid !== null ||
      thread.includes('myid=') ||
      SERVER_LOGGER.test(logger) ||
      SERVER_MESSAGE.test(message);
    if (this.#hasServerLines) return;
    this.#hasClientLines ||=
      thread.includes('-SendThread(') ||
      CLIENT_LOGGER.test(logger) ||
      CLIENT_MESSAGE.test(message) ||
      KAFKA_LOGGER.test(logger) ||
      KAFKA_MESSAGE.test(message);
  }

  /** Whether this entry shows that the server runs without any client port. */
  lacksClientPort({ message, thread }: LogEntry): boolean {
    if (!PORTS_OPENED.test(message)) return false;
    return thread.includes('(plain=')
      ? thread.includes('(plain=disabled)(secure=disabled)')
      : this.#awaitsClientPort;
  }
}
