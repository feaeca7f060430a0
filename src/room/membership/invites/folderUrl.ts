/** Normalises the address of a room server as people type it. Pure. */

/**
 * Returns the folder that serves the app, with its final slash: `https://example.org/zk` and
 * `https://example.org/zk/index.html` both give `https://example.org/zk/`. Null unless the text is an HTTP(S) URL.
 */
export function toFolderUrl(text: string): string | null {
  if (!/^\s*https?:\/\//i.test(text)) return null;
  const url = parseUrl(text);
  if (url === null) return null;
  const path = url.pathname.replace(/%23.*/, '').replace(/\/(index|[^/]*\.html)$/, '/');
  url.pathname = path.endsWith('/') ? path : `${path}/`;
  return new URL('.', url).href;
}

/** Safari lacks `URL.canParse` before 17. */
function parseUrl(text: string): URL | null {
  try {
    return new URL(text);
  } catch (error) {
    if (error instanceof TypeError) return null;
    throw error;
  }
}

/**
 * Matches a mistyped scheme, as in `htp:/x` and `https//x`. Without this check, the scheme would be
 * taken for the host name.
 */
const MISTYPED_SCHEME = /^\s*(https?:(?!\/\/)|[a-z]+(:(?!\d|\/\/)|;?\/\/))/i;

/** Like {@link toFolderUrl}, for the address that guests get. It defaults to HTTPS and must not contain a password. */
export function toPublicUrl(text: string): string | null {
  const url = toFolderUrl(text.includes('://') ? text : `https://${text.trim()}`);
  if (url === null || /^\s*(\d*\s*$|\/)/.test(text) || MISTYPED_SCHEME.test(text)) return null;
  const { username, password } = new URL(url);
  return username === '' && password === '' ? url : null;
}
