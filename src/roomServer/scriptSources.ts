/** The scripts that a page's Content Security Policy allows. The app's build lists the hashes of its inline scripts. */

const SHA256_BASE64 = /^[A-Za-z0-9+/]{43}=$/;

/** The value of `script-src` for a page such as `/index.html`. `listed` is written by `scripts/vite/scriptHashes.ts`. */
export function listScriptSources(page: string, listed: unknown): string {
  const own: unknown = typeof listed === 'object' && listed !== null && Reflect.get(listed, page);
  const hashes = Array.isArray(own)
    ? own.map(String).filter((hash) => SHA256_BASE64.test(hash))
    : [];
  // The Code page's sandbox loads the visitor's code from a blob.
  const blobs = page === '/code.html' ? ['blob:'] : [];
  return ["'self'", ...hashes.map((hash) => `'sha256-${hash}'`), ...blobs].join(' ');
}
