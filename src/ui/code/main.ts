/** The entry point of `code.html`. */

import { startPage } from '../shell/startPage.ts';

startPage(async (target) => {
  const { mountCode } = await import('./mountCode.ts');
  mountCode(target);
});
