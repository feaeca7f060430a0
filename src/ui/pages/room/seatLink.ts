/**
 * The links with which the page opens a free seat in a new tab. A typed `&sid=` takes a seat over
 * and may start a second history. These links therefore carry a mark that makes the sid only a
 * preference, and the new tab removes both from its address. Pure.
 */

const MARK = 'ifFree';
const MARKED = new RegExp(`^([^#]*)[?&]${MARK}(#.*)&sid=(\\d+)$`);

export function formatSeatLink(shareUrl: string, sid: number): string {
  const separator = shareUrl.includes('?') ? '&' : '?';
  return `${shareUrl.replace('#', `${separator}${MARK}#`)}&sid=${sid}`;
}

/** Returns any other address unchanged. */
export function parseSeatLink(href: string): { url: string; preferredSid: number | null } {
  const [, page, fragment, sid] = MARKED.exec(href) ?? [];
  return sid === undefined
    ? { url: href, preferredSid: null }
    : { url: `${page}${fragment}`, preferredSid: Number(sid) };
}
