/** Complete states and reports for tests. The decoder drops a message that lacks a field. */

import type {
  MemberState,
  ServerReport,
} from '../../../src/room/membership/signalling/messages.ts';

export const reportWith = (fields: Partial<ServerReport> = {}): ServerReport => ({
  state: 'FOLLOWING',
  serving: true,
  zxid: '0',
  loggedZxid: '0',
  epoch: '0',
  clientCount: 0,
  ...fields,
});

export const stateWith = (fields: Partial<MemberState> = {}): MemberState => ({
  servers: 3,
  seat: { kind: 'none' },
  report: null,
  history: null,
  bindings: {},
  boundObservers: [],
  hasStalePeer: false,
  ...fields,
});
