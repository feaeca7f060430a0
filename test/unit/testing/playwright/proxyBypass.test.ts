/** The rules with which a launched Chromium keeps the app's address away from a proxy. */

import { expect, test } from 'vitest';
import { ProxyBypass } from '../../../../src/testing/playwright/proxyBypass.ts';

const APP = '127.0.0.1:4000';

function rulesAtLaunch(own: string): readonly string[] {
  const bypass = new ProxyBypass();
  bypass.host = APP;
  const { proxy } = bypass.complete({ proxy: { server: 'proxy:1', bypass: own } }, undefined, true);
  return proxy.bypass.split(',');
}

// Older versions of Playwright append `<-loopback>` unless it is there already, and the last rule wins.
test.each(['', '.example.org', 'localhost', '127.0.0.1', '[::1]', 'localhost,<-loopback>'])(
  'with the rules "%s", no Playwright adds one after the app’s address',
  (own) => {
    const rules = rulesAtLaunch(own);
    expect(rules.filter((rule) => rule === '<-loopback>')).toHaveLength(1);
    expect(rules.at(-1)).toBe(APP);
  },
);

test('other loopback addresses bypass the proxy only if the project has named one', () => {
  expect(rulesAtLaunch('localhost')).toContain('127.0.0.0/8');
  expect(rulesAtLaunch('.example.org')).toEqual(['<-loopback>', '.example.org', APP]);
  expect(rulesAtLaunch('localhost,<-loopback>')).toEqual(['localhost', '<-loopback>', APP]);
});
