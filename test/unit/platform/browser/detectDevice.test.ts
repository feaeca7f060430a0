import { expect, test } from 'vitest';
import { detectDevice } from '../../../../src/platform/browser/detectDevice.ts';

const MAC = '(Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/605.1.15 Version/18.4 Safari/605.1.15';

test.each([
  ['iPhone', '(iPhone; CPU iPhone OS 18_4 like Mac OS X) Mobile/15E148', 5, 390],
  ['iPad', '(iPad; CPU OS 18_4 like Mac OS X) CriOS/140.0 Mobile/15E148', 5, 820],
  ['iPad', MAC, 5, 744],
  ['iPhone', MAC, 5, 440],
  ['Mac', MAC, 0, 956],
  ['Android', '(Linux; Android 10; K) Chrome/140.0.0.0 Mobile', 5, 412],
  ['Android', '(Android 15; Mobile; rv:140.0) Gecko/140.0 Firefox/140.0', 5, 412],
  ['Chromebook', '(X11; CrOS x86_64 14541.0.0) Chrome/140.0.0.0', 10, 768],
  ['Windows', '(Windows NT 10.0; Win64; x64) Chrome/140.0.0.0 Edg/140.0.0.0', 10, 768],
  ['Linux', '(X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0', 0, 1080],
  [undefined, '(X11; FreeBSD amd64; rv:140.0) Gecko/20100101 Firefox/140.0', 0, 1080],
])('the device is %s for %s with %i touch points', (device, agent, maxTouchPoints, height) => {
  const userAgent = `Mozilla/5.0 ${agent}`;
  expect(detectDevice({ userAgent, maxTouchPoints }, { width: 1_400, height })).toBe(device);
});

test.each([
  ['Android', 5, true],
  ['Linux', 10, false],
  ['Linux', 0, true],
])(
  'a Linux user agent is %s with %i touch points, if a coarse main pointer is %s',
  (device, maxTouchPoints, isCoarse) => {
    const userAgent = 'Mozilla/5.0 (X11; Linux x86_64) Chrome/145.0.0.0 Safari/537.36';
    expect(
      detectDevice({ userAgent, maxTouchPoints }, { width: 1_280, height: 800 }, isCoarse),
    ).toBe(device);
  },
);
