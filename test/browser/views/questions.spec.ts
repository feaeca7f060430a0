/** A room's quiz is off until the user turns it on. */

import { openSingleServer, ready } from '../harness/ensemble.ts';
import { expect, test } from '../harness/servers.ts';

test('the quiz is off until it is turned on, which survives a reload', async ({
  context,
  appUrl,
}) => {
  const page = await openSingleServer(context, appUrl);
  const setting = page.getByTestId('ask-me');
  await page.getByTestId('settings').click();
  await expect(setting).not.toBeChecked();
  await setting.click();
  await page.reload();
  await ready(page);
  await page.getByTestId('settings').click();
  await expect(setting).toBeChecked();
});
