import { hostname } from 'node:os';
import { expect, it } from 'vitest';
import { getBridgeHost } from '../../../../../src/platform/node/room/roomBridge.ts';
import { newRoomLink } from '../../../../../src/room/membership/invites/control.ts';
import {
  toObserverLink,
  withoutControl,
} from '../../../../../src/room/membership/invites/invitations.ts';
import { testRandom } from '../../../room/membership/testWorld.ts';

it('a bridge shows the name of its computer only if its link may write', () => {
  const link = newRoomLink(3, testRandom(1));
  expect([link, withoutControl(link), toObserverLink(link)].map(getBridgeHost)).toEqual([
    hostname(),
    hostname(),
    'a viewer’s computer',
  ]);
});
