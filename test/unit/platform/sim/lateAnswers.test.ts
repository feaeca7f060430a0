/** Failovers among servers whose answers to votes can be overtaken by their next vote, as Apache's can. */

import { expect, test } from 'vitest';
import { delayAnswers } from '../../../sim/faults/lateAnswers.ts';
import { RECOVERY_SETTINGS } from '../../../sim/recovery/recoverySettings.ts';
import { ScriptedEnsemble } from '../../../sim/scriptedEnsemble.ts';

type Strike = (ensemble: ScriptedEnsemble) => void;

// Unless the leader's connections close, the election lasts 200 ms longer.
test.each<[string, number, Strike]>([
  ['crashes', 100, (ensemble) => ensemble.crash(3)],
  ['freezes', 300, (ensemble) => ensemble.machine(3).freeze()],
  [
    'is partitioned',
    300,
    ({ simulation }) => simulation.network.partition(['server-3'], ['server-1', 'server-2']),
  ],
])(
  'if the leader %s, an answer that names it %i ms late does not cost a second election',
  async (_, delayMs, strike) => {
    const ensemble = new ScriptedEnsemble({
      seed: 1,
      participantCount: 3,
      config: RECOVERY_SETTINGS['tabkeeper server'],
    });
    const { simulation } = ensemble;
    ensemble.startAll();
    await ensemble.untilServing();
    expect(ensemble.leader()).toBe(3n);
    // Server 2 notices the loss later, so it answers server 1's vote first. Server 1 ends its election first.
    simulation.network.setLatency('server-3', 'server-2', [150, 150]);
    await simulation.sleep(3_500);
    simulation.network.setLatency('server-1', 'server-2', [100, 100]);
    const steps: string[] = [];
    simulation.subscribe(['election', 'peer'], ({ sid, event }) => {
      if (sid !== 1n) return;
      if (event.type === 'state') steps.push(event.state);
      if (event.type === 'notificationReceived' && event.state === 'FOLLOWING')
        steps.push(`server ${event.peer} follows server ${event.vote.leader}`);
    });
    delayAnswers(simulation.network, delayMs);
    strike(ensemble);
    await ensemble.until(() => steps.length > 0 && ensemble.serving(1), 'server 1 serves again');
    expect(steps).toEqual(['LOOKING', 'FOLLOWING', 'server 2 follows server 3']);
  },
);
