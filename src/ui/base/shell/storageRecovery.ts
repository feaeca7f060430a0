/** Keeps a room's page from hanging on the browser's storage. */

import {
  abandonStorage,
  onStorageHealth,
  type StorageHealth,
} from '../../../platform/browser/disk/storageHealth.ts';
import { checkHost } from '../util/host.ts';
import { storedText } from '../util/siteData.ts';
import { showNotice, showReloadNotice } from './reloadNotice.ts';

const NOTICE_ID = 'storage-stalled';
const STALLED =
  'Waiting for the browser’s storage. The disk may be busy, or a suspended tab may hold it.';
const RELOADED_AT_KEY = 'tabkeeper/storageReloadedAt';
/** If a reload did not help, the page stays and shows the error. */
const MIN_RELOAD_INTERVAL_MS = 60_000;

export function watchStorage(): void {
  let latest: StorageHealth = 'answering';
  const recover = async (health: StorageHealth): Promise<void> => {
    // If the host is unreachable, a reload would lose the page and every server in it.
    const canReload = (await checkHost()) !== 'unreachable';
    if (health !== latest) return;
    if (health === 'lost') {
      if (canReload) reloadOnce();
    } else if (canReload) {
      showReloadNotice(
        NOTICE_ID,
        `${STALLED} If reloading does not help, close this site’s other tabs or restart the browser.`,
      );
    } else {
      showNotice(NOTICE_ID, `${STALLED} Do not reload until ${location.host} answers.`);
    }
  };
  onStorageHealth((health) => {
    latest = health;
    if (health !== 'stalled') document.getElementById(NOTICE_ID)?.remove();
    if (health !== 'answering') void recover(health);
  });
  addEventListener('pagehide', ({ persisted }) => {
    if (!persisted) return;
    abandonStorage();
    addEventListener('pageshow', () => location.reload());
  });
}

function reloadOnce(): void {
  // A frame shares `sessionStorage` with its tab, so it needs a different key.
  const key = window === parent ? RELOADED_AT_KEY : `${RELOADED_AT_KEY}/frame`;
  const reloadedAt = storedText(key, 'sessionStorage');
  if (Date.now() - Number(reloadedAt.read()) < MIN_RELOAD_INTERVAL_MS) return;
  // Reload only if the time was stored. Otherwise the page would reload forever.
  if (reloadedAt.write(String(Date.now()))) location.reload();
}
