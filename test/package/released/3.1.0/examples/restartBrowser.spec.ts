import { expect, TabEnsemble, test } from 'tabkeeper/playwright';

test('a write survives the browser', async ({ playwright, browserName, tabkeeperUrl }) => {
  test.setTimeout(120_000);
  const profile = test.info().outputPath('profile');
  const permissions = browserName === 'chromium' ? ['microphone'] : []; // for WebRTC over loopback
  const launch = () => playwright[browserName].launchPersistentContext(profile, { permissions });

  let context = await launch();
  const before = await TabEnsemble.open(context, tabkeeperUrl, { ui: false });
  await (await before.connect()).create('/greeting', 'hello');
  await context.close();
  await before.close(); // closes its clients

  context = await launch();
  const after = await TabEnsemble.open(context, before.url, { ui: false });
  await expect(after).toHaveZnode('/greeting', 'hello');
  await after.close();
  await context.close();
});
