/** Shows the lab in a page, with a Worker that is already running. */

import { mount } from 'svelte';
import {
  type Challenge,
  buildChallengeRun,
  getChallengeStartView,
} from '../../lab/challenges/challenge.ts';
import { CHALLENGES } from '../../lab/challenges/challenges.ts';
import { extractEncodedRun } from '../../lab/packedText.ts';
import { challengeIn } from '../learn/challenges/openChallenge.ts';
import { hasLesson } from '../learn/openLesson.ts';
import LabPage from './LabPage.svelte';
import { LabState } from './labState.svelte.ts';
import { fileAddressIn } from './share/runSharing.ts';
import { startLabWorker } from './startLabWorker.ts';
import { WhatIfState } from './whatif/whatIfState.svelte.ts';

/** The lab begins with the run of the challenge that the address names. Otherwise a first click could go to another run. */
function challengeOfAddress(): Challenge | null {
  const id = challengeIn(location.hash);
  if (id === null || extractEncodedRun(location.hash) !== null) return null;
  return CHALLENGES.find((each) => each.id === id) ?? null;
}

export function mountLab(target: Element, worker: Worker): void {
  const challenge = challengeOfAddress();
  const lab =
    challenge === null
      ? new LabState(worker)
      : new LabState(worker, buildChallengeRun(challenge), getChallengeStartView(challenge));
  const whatIf = new WhatIfState(startLabWorker);
  const isShared =
    hasLesson(location.hash) ||
    [extractEncodedRun, fileAddressIn, challengeIn].some((find) => find(location.hash) !== null);
  const isEmbedded = /[#&]embed\b/.test(location.hash);
  const openedChallenge = challenge?.id ?? null;
  target.replaceChildren();
  mount(LabPage, { target, props: { lab, whatIf, isShared, openedChallenge, isEmbedded } });
}
