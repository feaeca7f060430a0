/** The `pages` project keeps rooms out, because it runs beside the `rooms` project. */

import { test } from '../harness/servers.ts';

test('a test that goes to a room fails in this project', async ({ page, appUrl }) => {
  // The link is invalid, so that no server starts.
  await page.goto(`${appUrl}#room=x`);
  test.fail();
});
