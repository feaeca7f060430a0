/** The entry point of `code.html`. */

import { startPage } from '../../../../ui/base/shell/startPage.ts';
import { loadPart } from '../../../../ui/base/util/loadPart.ts';

startPage(async (target) => {
  const { mountCode } = await loadPart('the editor', () => import('./mountCode.ts'));
  mountCode(target);
});
