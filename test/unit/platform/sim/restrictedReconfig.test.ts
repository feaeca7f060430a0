/** `restrictedReconfig`, with which a room's servers do not take their learners' word for a reconfiguration. */

import { expect, it, vi } from 'vitest';
import { parseQuorumVerifier } from '../../../../src/core/config/configText.ts';
import { ErrorCode } from '../../../../src/core/wire/errorCodes.ts';
import { sid } from '../../../../src/core/wire/ids.ts';
import {
  reconfig,
  reconfigurable,
  untilVoters,
  voterLines,
  votersOf,
} from './traps/reconfigScene.ts';

// Simulations are CPU-bound, so allow for a busy machine.
vi.setConfig({ testTimeout: 60_000 });

const restricted = () => reconfigurable({ observers: 1, config: { restrictedReconfig: true } });

it('accepts the super user only on the leader itself', async () => {
  const ensemble = await restricted();
  const request = { joiningServers: voterLines(4), curConfigId: 0n };
  for (const learner of [1, 4]) {
    await expect(reconfig(ensemble, learner, request)).rejects.toMatchObject({
      code: ErrorCode.NoAuth,
    });
  }
  await reconfig(ensemble, 3, request);
  await untilVoters(ensemble, [1, 2, 3, 4]);
});

it('does not believe a newer configuration from an observer', async () => {
  const ensemble = await restricted();
  const newer = parseQuorumVerifier(`${voterLines(1, 4).replace(',', '\n')}\nversion=500000001`);
  expect(ensemble.loadedPeer(1)?.configReceived(newer, sid(4))).toBe(false);
  expect(votersOf(ensemble, 1)).toEqual([1, 2, 3]);
});
