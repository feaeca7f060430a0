/**
 * Whether another origin embeds this page. Browsers give another site's frame its own storage and BroadcastChannels, so
 * a new tab can reach its room only through a room server.
 */
export function isForeignFrame(): boolean {
  try {
    return window.top?.location.origin !== location.origin;
  } catch (error) {
    if (!(error instanceof DOMException)) throw error;
    return true;
  }
}
