import { describe, expect, it } from 'vitest';
import { readInvitation } from '../../../../../src/platform/node/room/invitation.ts';

const KEY = 'A'.repeat(22);
const LINK = `http://127.0.0.1:8080/#room=x&servers=3&key=${KEY}`;

describe('a link in a terminal', () => {
  it('names the room and its room server, also behind a proxy', () => {
    expect(readInvitation(LINK, null)).toMatchObject({
      link: { room: 'x', servers: 3, sid: null },
      roomServer: 'ws://127.0.0.1:8080/',
    });
    expect(readInvitation(` ${LINK}\n`, null)).toEqual(readInvitation(LINK, null));
    const behindProxy = LINK.replace('http://127.0.0.1:8080/', 'https://a.example/board/');
    expect(readInvitation(behindProxy, null).roomServer).toBe('wss://a.example/board/');
  });

  it('can be used with the number of another server', () => {
    expect(readInvitation(`${LINK}&sid=1`, '2').link.sid).toBe(2);
    expect(() => readInvitation(LINK, '99')).toThrow('This room has no server "99".');
    expect(() => readInvitation(LINK, 'two')).toThrow('This room has no server "two".');
  });

  it('reports errors with the same messages as the page', () => {
    expect(() => readInvitation('#room=x', null)).toThrow('must start with http:// or https://');
    expect(() => readInvitation('http://127.0.0.1:8080/', null)).toThrow('has no room');
    expect(() => readInvitation(LINK.replace('=3', '=4'), null)).toThrow('cannot have "4" servers');
  });

  it('is refused if it is a page’s bare address, which would only watch', () => {
    const address = LINK.replace('room=x', `room=-${KEY}`);
    for (const end of ['', '&sid=2'])
      expect(() => readInvitation(address + end, null)).toThrow('Press Invite');
    for (const end of ['&observer', '&audience', `&vote=${KEY}`])
      expect(() => readInvitation(address + end, null)).not.toThrow();
  });

  it('suggests quotes when a shell has cut it', () => {
    expect(() => readInvitation('http://127.0.0.1:8080/#room=x', null)).toThrow(
      'Put it in quotes.',
    );
    expect(() => readInvitation(`${LINK}&sid=0`, null)).not.toThrow('quotes');
  });
});
