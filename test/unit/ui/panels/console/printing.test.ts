import { expect, it } from 'vitest';
import { clientConfig } from '../../../../../src/ui/panels/console/configCommands.ts';
import { ErrorCode, KeeperError } from '../../../../../src/core/wire/errorCodes.ts';
import { InvitePermissionError } from '../../../../../src/platform/browser/openClient.ts';
import { dateText, explainError } from '../../../../../src/ui/panels/console/printing.ts';

const WINTER = Date.UTC(2026, 0, 5, 12, 30);
const SUMMER = Date.UTC(2026, 6, 5, 12, 30);

it.each([
  ['UTC', 'Mon Jan 05 12:30:00 UTC 2026', 'Sun Jul 05 12:30:00 UTC 2026'],
  ['Europe/Berlin', 'Mon Jan 05 13:30:00 CET 2026', 'Sun Jul 05 14:30:00 CEST 2026'],
  ['Europe/London', 'Mon Jan 05 12:30:00 GMT 2026', 'Sun Jul 05 13:30:00 BST 2026'],
  ['America/New_York', 'Mon Jan 05 07:30:00 EST 2026', 'Sun Jul 05 08:30:00 EDT 2026'],
  ['Asia/Kolkata', 'Mon Jan 05 18:00:00 IST 2026', 'Sun Jul 05 18:00:00 IST 2026'],
  ['Asia/Tokyo', 'Mon Jan 05 21:30:00 JST 2026', 'Sun Jul 05 21:30:00 JST 2026'],
])('dates in %s are the same as in Java', (zone, winter, summer) => {
  expect([dateText(WINTER, zone), dateText(SUMMER, zone)]).toEqual([winter, summer]);
});

it.each([
  [new KeeperError(ErrorCode.NoNode, '/x/y'), 'create', /^Its parent, \/x, does not exist/],
  [new KeeperError(ErrorCode.NoNode, '/x/y'), 'set', /^null$/],
  [new InvitePermissionError('/a'), 'set', /viewers cannot edit/],
  [new InvitePermissionError('/a'), 'delete', /link does not let it delete/],
  [new KeeperError(ErrorCode.NoAuth, '/a'), 'set', /^null$/],
])('explains %s after %s', (error, command, text) => {
  expect(String(explainError(error, command))).toMatch(text);
});

it('config -c lists only the plain client ports', () => {
  const text = 'server.1=a:1:2;a:3;a:4\nserver.2=b:1:2;;b:4\nserver.3=c:1:2;5\nversion=7';
  expect(clientConfig(text)).toBe('7 a:3,0.0.0.0:5');
});
