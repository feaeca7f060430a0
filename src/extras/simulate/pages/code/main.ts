/** The entry point of `code.html`. */

import { startPage } from '../../base/shell/startPage.ts';
import { loadPart } from '../../base/util/loadPart.ts';

startPage(async (target) => {
  const { mountCode } = await loadPart('the editor', () => import('./mountCode.ts'));
  mountCode(target);
});
