/** Whose writes the leader accepts while viewers cannot edit. */

import { expect, it } from 'vitest';
import { createViewerPolicy } from '../../../../src/room/audience/viewerPolicy.ts';
import { remoteOf } from '../../../../src/room/transport/pipeNetwork.ts';

const [PAGE, EDITOR, VIEWER] = [remoteOf(0), remoteOf(2), remoteOf(4)];
const FACTS = {
  exists: () => true,
  dataOf: () => null,
  childCountOf: () => 0,
  ownEphemerals: () => new Set<string>(),
};

it.each([
  ['the leader’s own page', null, PAGE, true],
  ['an editor’s page', EDITOR, PAGE, true],
  ['a viewer that is a client of an editor', EDITOR, VIEWER, false],
  ['a viewer’s page', VIEWER, PAGE, false],
  ['a viewer’s observer that names an editor as its client', VIEWER, EDITOR, false],
])('a write from %s', (_who, learner, client, isAllowed) => {
  const policy = createViewerPolicy(() => [1, 2]);
  expect(policy({ learner, client }, { op: 'delete', path: '/app' }, FACTS)).toBe(isAllowed);
});
