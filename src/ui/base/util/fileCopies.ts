/** The page's own copies of those files of the app that are not modules: Workers' scripts and the recording's player. */

const copies = new Map<string, Blob>();

export function addFileCopy(url: URL, content: Blob): void {
  copies.set(url.href, content);
}

export const findFileCopy = (url: URL): Blob | null => copies.get(url.href) ?? null;
