/**
 * The links with which the page opens a free seat in a new tab. Pure.
 *
 * A plain `&sid=` takes the seat over. So these links add
 * `ifFree`, which makes the sid only a preference. The new tab removes both from its address.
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
