/** The warning for a session with more ephemeral znodes than Apache ZooKeeper can delete. Tests recognise it. */

import type { ProbeEvent } from '../ports/probe.ts';
import { type SessionId, sessionIdToString } from '../wire/ids.ts';

const APACHE_ISSUE = 'ZOOKEEPER-4306';

export const describeOversizedClose = (session: SessionId, ephemeralCount: number): string =>
  `Session ${sessionIdToString(session)} ended with ${ephemeralCount} ephemeral znodes, whose paths do not fit into one transaction (jute.maxbuffer). They are deleted here, but would take Apache ZooKeeper down (${APACHE_ISSUE}).`;

/** The warning's text, or null for any other event. */
export const findOversizedClose = (event: ProbeEvent): string | null =>
  event.type === 'warning' && event.message.includes(APACHE_ISSUE) ? event.message : null;
