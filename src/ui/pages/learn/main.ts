/** The entry point of `learn.html`. */

import { startPage } from '../../base/shell/startPage.ts';

startPage(async (target) => {
  const { mountLearn } = await import('./mountLearn.ts');
  mountLearn(target);
});
