/**
 * Offers a reload when code fails to load because a deployment has replaced the hashed files of
 * this version. Workers are built as single files, so they import nothing once they run.
 */

import { checkHost } from '../util/host.ts';
import { showReloadNotice } from './reloadNotice.ts';

const NOTICE =
  'There is a new version of Tabkeeper. Parts of this page will not work until you reload it.';

export async function checkForNewVersion(): Promise<void> {
  if ((await checkHost()) === 'replaced') showReloadNotice('new-version', NOTICE);
}
