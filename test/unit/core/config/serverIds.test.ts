/** Server ids above 255, of which session ids keep only the low byte. */

import { expect, it } from 'vitest';
import { parseQuorumVerifier } from '../../../../src/core/config/configText.ts';
import { nextConfig } from '../../../../src/core/config/nextConfig.ts';
import { parseZooCfg } from '../../../../src/core/config/zooCfg.ts';

const lineOf = (sid: number): string => `server.${sid}=host-${sid}:2888:3888;2181`;

function change(
  joining: number | null,
  leavingServers: string | null = null,
  sids = [1001, 1002, 1003],
) {
  const current = parseQuorumVerifier(sids.map(lineOf).join('\n'));
  const request = {
    joiningServers: joining === null ? null : lineOf(joining),
    leavingServers,
    newMembers: null,
  };
  const settings = { standaloneEnabled: false, multiAddressEnabled: false };
  return nextConfig(current, { ...request, curConfigId: -1n }, 1n, settings);
}

it('a reconfiguration refuses a server with the low byte of a member, even of one that leaves', () => {
  expect(change(1004).votingMembers.size).toBe(4);
  expect(change(1001).votingMembers.size).toBe(3);
  for (const leaving of [null, '1001'])
    expect(() => change(1001 + 256, leaving)).toThrow(/BadArguments/);
});

it('a reconfiguration may remove or leave a clash, but not add to it', () => {
  const sids = [1, 2, 257];
  const membersAfter = (joining: number | null, leaving: string | null) =>
    [...change(joining, leaving, sids).allMembers.keys()].map(Number).sort((a, b) => a - b);
  expect(membersAfter(null, '257')).toEqual([1, 2]);
  expect(membersAfter(3, '257')).toEqual([1, 2, 3]);
  expect(membersAfter(513, '1,257')).toEqual([2, 513]);
  expect(membersAfter(3, null)).toEqual([1, 2, 3, 257]);
  for (const joining of [513, 258]) expect(() => membersAfter(joining, null)).toThrow(/BadArg/);
});

it('a zoo.cfg with clashes is accepted, with a warning for each', () => {
  const lines = ['dataDir=/d', 'initLimit=5', 'syncLimit=2', ...[1, 2, 3, 257, 258].map(lineOf)];
  const { config, warnings } = parseZooCfg(lines.join('\n'), { myid: '2', dynamicConfig: null });
  expect(config.quorumVerifier?.allMembers.size).toBe(5);
  expect(warnings).toMatchObject([
    { line: 7, message: expect.stringMatching(/^servers 1 and 257 could give out the same/) },
    { line: 8, message: expect.stringMatching(/^servers 2 and 258 /) },
  ]);
});
