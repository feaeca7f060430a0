import { expect, it } from 'vitest';
import { formatSeatLink, parseSeatLink } from '../../../../../src/ui/pages/room/seatLink.ts';

it.each(['', '?readonlymode'])(
  'only the page’s own links lose their seat (query "%s")',
  (query) => {
    const url = `http://localhost/app/${query}#room=a&servers=3&key=k&control=c`;
    expect(parseSeatLink(formatSeatLink(url, 2))).toEqual({ url, preferredSid: 2 });
    expect(parseSeatLink(`${url}&sid=2`)).toEqual({ url: `${url}&sid=2`, preferredSid: null });
  },
);
