/** The suite `compat` also checks the script inside a recording's player. */

import { ESLint } from 'eslint';
import { expect, test } from 'vitest';

test('a method that the oldest browsers lack is found in the player’s HTML', async () => {
  const eslint = new ESLint({ overrideConfigFile: 'scripts/config/eslint.bundles.js' });
  const html = '<p>Text</p><script type="module">\nPromise.try(() => 1);</script>';
  const [result] = await eslint.lintText(html, { filePath: 'dist/app/recording-player.html' });
  expect(result?.messages.map(({ ruleId }) => ruleId)).toContain('no-restricted-properties');
});
