/** The entry point of `learn.html`. */

import { startPage } from '../../../../ui/base/shell/startPage.ts';
import { loadPart } from '../../../../ui/base/util/loadPart.ts';

startPage(async (target) => {
  const { mountLearn } = await loadPart('the course', () => import('./mountLearn.ts'));
  mountLearn(target);
});
