/** Stages a planned scene. It loads when the user chooses one. */

import { stageCatchUp } from './stageCatchUp.ts';
import { stageElection } from './stageElection.ts';
import { type StagedRoom, Staging } from './staging.ts';
import type { Plan } from './stagingPlan.ts';

/** Resolves with the path of the write that was rolled back, if any. Rejects with a message for the user. */
export const stageScene = (plan: Plan, room: StagedRoom): Promise<string | null> =>
  new Staging(room).run((staging) =>
    plan.scene === 'election'
      ? stageElection(staging, plan.cast)
      : stageCatchUp(staging, plan.scene, plan.learner),
  );
