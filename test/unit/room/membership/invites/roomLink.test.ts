import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { fromBase64Url, toBase64Url } from '../../../../../src/room/membership/invites/encoding.ts';
import { newRoomLink } from '../../../../../src/room/membership/invites/control.ts';
import {
  toAudienceLink,
  invitationUrl,
  withoutControl,
} from '../../../../../src/room/membership/invites/invitations.ts';
import {
  type LinkProblem,
  describeLinkFlaw,
} from '../../../../../src/room/membership/invites/linkProblems.ts';
import {
  formatRoomLink,
  parseRoomLink,
} from '../../../../../src/room/membership/invites/roomLink.ts';
import { testRandom } from '../testWorld.ts';

const KEY = 'AAECAwQFBgcICQoLDA0ODw';

function problems(link: string): readonly LinkProblem[] {
  const parsed = parseRoomLink(link);
  if (parsed.kind !== 'bad') throw new Error(`expected a bad link, got ${parsed.kind}`);
  return parsed.flaws.map(describeLinkFlaw);
}

describe('a room link', () => {
  it('has read-only mode in its query, and invitations keep it', () => {
    const fragment = `#room=a&servers=3&key=${KEY}`;
    const url = `https://example.org/?readonlymode${fragment}`;
    for (const text of [url, invitationUrl(url, withoutControl), url.replace('?', '?frame&')]) {
      expect(parseRoomLink(text)).toMatchObject({ link: { readOnlyMode: true } });
    }
    expect(parseRoomLink(`https://example.org/${fragment}`)).not.toHaveProperty(
      'link.readOnlyMode',
    );
  });

  it('survives a round trip through its text', async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom(1 as const, 3 as const, 5 as const, 7 as const),
        fc.integer(),
        fc.option(fc.integer({ min: 1, max: 33 })),
        (servers, seed, sid) => {
          const observer = sid === null || sid > servers;
          const link = { ...newRoomLink(servers, testRandom(seed)), sid, observer };
          expect(parseRoomLink(formatRoomLink(link))).toEqual({ kind: 'room', link });
        },
      ),
    );
  });

  it.each(['.', ')', ').', ',', '!', '>', '"', '**', ' ', '%20', '%0D%0A', '%E2%80%9D', '。'])(
    'ignores a trailing "%s" that was copied with it',
    (tail) => {
      const link = newRoomLink(3, testRandom(1));
      for (const each of [
        link,
        { ...link, sid: 2 },
        { ...link, observer: true },
        toAudienceLink(link),
      ]) {
        const parsed = parseRoomLink(`http://host/${formatRoomLink(each)}${tail}`);
        expect(parsed).toEqual({ kind: 'room', link: each });
      }
    },
  );

  it('is refused if it is truncated before the punctuation, or is only punctuation', () => {
    for (const fragment of [`#room=r&servers=3&key=${KEY.slice(0, -2)}...`, '#.', '#%20']) {
      expect(parseRoomLink(fragment).kind, fragment).toBe('bad');
    }
  });

  it('ends in a letter or digit when it is new', async () => {
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        const link = newRoomLink(3, testRandom(seed));
        for (const each of [link, withoutControl(link), { ...link, secret: null }]) {
          expect(formatRoomLink(each)).toMatch(/[A-Za-z0-9]$/);
        }
      }),
      { numRuns: 20 },
    );
  });

  it('is read from a whole URL', () => {
    const parsed = parseRoomLink(`https://example.org/x?y=1#room=r&servers=3&key=${KEY}`);
    expect(parsed).toMatchObject({ kind: 'room', link: { room: 'r', servers: 3, sid: null } });
  });

  it('still works after another program has encoded its punctuation', () => {
    const link = newRoomLink(3, testRandom(1));
    const [, parts = ''] = formatRoomLink(link).split('#');
    for (const text of [
      `http://host/%23${parts}`,
      `http://host/%23${encodeURIComponent(parts)}`,
      `http://host/#${encodeURIComponent(parts)}`,
      `http://host/#${parts.replaceAll('&', '&amp;')}`,
    ]) {
      expect(parseRoomLink(text), text).toEqual({ kind: 'room', link });
    }
    expect(parseRoomLink('http://host/%23elsewhere')).toEqual({ kind: 'none' });
  });

  it('is not a room link without a fragment', () => {
    expect(parseRoomLink('http://localhost:8080/')).toEqual({ kind: 'none' });
    expect(parseRoomLink('#')).toEqual({ kind: 'none' });
  });

  it('names every wrong part, and what would work', () => {
    const found = problems('#room=a b&servers=4&key=short&sid=x');
    expect(found.map((problem) => problem.part)).toEqual(['room', 'servers', 'key']);
    expect(found[1]?.message).toContain('"4"');
    expect(found[1]?.remedy).toContain('1, 3, 5, 7');
  });

  it('says so when the room has no such server', () => {
    expect(problems(`#room=a&servers=3&key=${KEY}&sid=36`)[0]).toMatchObject({
      part: 'sid',
      message: 'This room has no server "36".',
    });
  });

  it('does not let a voter be an observer', () => {
    expect(problems(`#room=a&servers=3&key=${KEY}&sid=2&observer`)[0]?.part).toBe('sid');
  });

  it('has no server number and no secret when it is for an audience', () => {
    const link = newRoomLink(3, testRandom(1));
    const text = invitationUrl(
      `http://host/${formatRoomLink({ ...link, sid: 2 })}`,
      toAudienceLink,
    );
    expect(text).toMatch(/&audience$/);
    expect(parseRoomLink(text)).toEqual({
      kind: 'room',
      link: { ...link, secret: null, audience: true },
    });
    expect(problems(`${text}&sid=5`)[0]?.part).toBe('audience');
    expect(problems(text.replace('&audience', '&audience=yes'))[0]?.part).toBe('audience');
  });

  it('names unknown and repeated parts', () => {
    const found = problems(`#room=a&room=b&severs=3&servers=3&key=${KEY}`);
    expect(found.map((problem) => problem.message)).toEqual([
      'The link says "room" twice.',
      'The link has an unknown parameter, "severs".',
    ]);
  });

  it('never throws, whatever a user types', async () => {
    await fc.assert(fc.property(fc.string(), (text) => void parseRoomLink(`#${text}`)));
  });
});

describe('base64url', () => {
  it('survives a round trip, and has one spelling for the same bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array(), (bytes) => {
        expect(fromBase64Url(toBase64Url(bytes))).toEqual(bytes);
      }),
    );
    expect(fromBase64Url('AB')).toBeNull();
    expect(fromBase64Url('A')).toBeNull();
    expect(fromBase64Url('A=')).toBeNull();
  });
});
