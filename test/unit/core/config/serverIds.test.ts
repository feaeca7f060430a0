/** Server ids above 255, of which session ids keep only the low byte. */

import { expect, it } from 'vitest';
import { parseQuorumVerifier } from '../../../../src/core/config/configText.ts';
import { nextConfig } from '../../../../src/core/config/nextConfig.ts';

const lineOf = (sid: number): string => `server.${sid}=host-${sid}:2888:3888;2181`;

function change(joining: number, leavingServers: string | null = null) {
  const current = parseQuorumVerifier([1001, 1002, 1003].map(lineOf).join('\n'));
  const request = { joiningServers: lineOf(joining), leavingServers, newMembers: null };
  const settings = { standaloneEnabled: false, multiAddressEnabled: false };
  return nextConfig(current, { ...request, curConfigId: -1n }, 1n, settings);
}

it('a reconfiguration refuses a server with the low byte of a member, even of one that leaves', () => {
  expect(change(1004).votingMembers.size).toBe(4);
  expect(change(1001).votingMembers.size).toBe(3);
  for (const leaving of [null, '1001'])
    expect(() => change(1001 + 256, leaving)).toThrow(/BadArguments/);
});
