import { expect, freeze, test, thaw } from '../../../src/testing/playwright/fixtures.ts';

test('two sales leave eight in stock', async ({ openEnsemble, page }) => {
  await page.clock.setFixedTime('2024-02-02T10:00:00Z');
  const ensemble = await openEnsemble({ servers: 1, ui: false });
  await ensemble.freeze(1);
  await ensemble.thaw(1);
  await freeze(ensemble.tab(1));
  await thaw(ensemble.tab(1));
  const shop = await ensemble.connect({ name: 'shop' });
  const till = await ensemble.connect({ name: 'till' });
  await shop.create('/stock', '10');
  await Promise.all([shop.getData('/stock'), till.getData('/stock')]);
  await shop.setData('/stock', '9');
  await till.setData('/stock', '9');
  expect(new TextDecoder().decode((await shop.getData('/stock')).data ?? undefined)).toBe('8');
});
