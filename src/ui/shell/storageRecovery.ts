/** Keeps a room's page from hanging on the browser's storage. */

import { abandonStorage, onStorageHealth } from '../../platform/browser/disk/storageHealth.ts';
import { showReloadNotice } from './reloadNotice.ts';

const NOTICE_ID = 'storage-stalled';
const STALLED =
  'Waiting for the browser’s storage. The disk may be busy, or a suspended tab may hold it. If reloading does not help, close this site’s other tabs or restart the browser.';
const RELOADED_AT_KEY = 'tabkeeper/storageReloadedAt';
/** If a reload did not help, the page stays and shows the error. */
const MIN_RELOAD_INTERVAL_MS = 60_000;

export function watchStorage(): void {
  onStorageHealth((health) => {
    if (health === 'stalled') showReloadNotice(NOTICE_ID, STALLED);
    else document.getElementById(NOTICE_ID)?.remove();
    if (health === 'lost') reloadOnce();
  });
  addEventListener('pagehide', ({ persisted }) => {
    if (!persisted) return;
    abandonStorage();
    addEventListener('pageshow', () => location.reload());
  });
}

function reloadOnce(): void {
  // A server in a frame shares `sessionStorage` with its tab.
  const key = window === parent ? RELOADED_AT_KEY : `${RELOADED_AT_KEY}/frame`;
  if (Date.now() - Number(sessionStorage.getItem(key)) < MIN_RELOAD_INTERVAL_MS) return;
  sessionStorage.setItem(key, String(Date.now()));
  location.reload();
}
