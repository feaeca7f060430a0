/** Reports the moments at which a page must check its connections. */

/**
 * Calls `changed` on each network change. `navigator.connection` also fires for every new round-trip estimate, so only
 * a change of `type` (`wifi`, `cellular`) counts. Desktop browsers have no `type` and rely on the `online` event.
 */
export function whenNetworkChanges(page: EventTarget, browser: object, changed: () => void): void {
  page.addEventListener('online', changed);
  if (!('connection' in browser) || !(browser.connection instanceof EventTarget)) return;
  const { connection } = browser;
  let type = typeOf(connection);
  connection.addEventListener('change', () => {
    const before = type;
    type = typeOf(connection);
    if (type !== before) changed();
  });
}

/**
 * Calls `shown` when the page becomes visible. A page that returns from the back-forward cache has left its room, and
 * loads again instead.
 */
export function whenPageIsShown(
  page: EventTarget & Pick<Document, 'visibilityState'>,
  shown: () => void,
): void {
  page.addEventListener('visibilitychange', () => {
    if (page.visibilityState === 'visible') shown();
  });
}

const typeOf = (connection: object): unknown => ('type' in connection ? connection.type : null);
