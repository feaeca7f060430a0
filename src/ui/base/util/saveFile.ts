/** Saves a file as a download. */

/** How long the object URL stays valid. The browser may read it some time after the click. */
const URL_LIFETIME_MS = 60_000;

export function saveFile(name: string, content: Blob): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(content);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), URL_LIFETIME_MS);
}
