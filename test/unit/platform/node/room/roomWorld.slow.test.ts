import { expect, it } from 'vitest';
import { readInvitation } from '../../../../../src/platform/node/room/invitation.ts';
import { formatSignallingLog } from '../../../../../src/platform/node/room/roomWorld.ts';

it('the log names an unreachable room server, with a hint about its certificate if it uses HTTPS', () => {
  const event = {
    topic: 'room',
    type: 'signalling',
    server: 'away',
    reason: 'it cannot be reached',
  } as const;
  const textFor = (page: string): string => {
    const link = `${page}#room=x&servers=3&key=${'A'.repeat(22)}`;
    return formatSignallingLog(event, readInvitation(link, null))[1];
  };
  expect(textFor('http://a.example/')).toBe(
    'No connection to the room server at http://a.example/ (it cannot be reached); retrying.',
  );
  expect(textFor('https://a.example/')).toContain('NODE_EXTRA_CA_CERTS');
});
