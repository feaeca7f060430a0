/** The entry point of `code.html`. */

import { startPage } from '../../base/shell/startPage.ts';

startPage(async (target) => {
  const { mountCode } = await import('./mountCode.ts');
  mountCode(target);
});
