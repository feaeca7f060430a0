import { expect, it } from 'vitest';
import {
  whenNetworkChanges,
  whenPageIsShown,
} from '../../../../src/platform/browser/net/networkChanges.ts';

it('a change of network is reported, a new speed estimate is not', () => {
  const page = new EventTarget();
  const connection = Object.assign(new EventTarget(), { type: 'wifi', rtt: 50 });
  let changes = 0;
  whenNetworkChanges(page, { connection }, () => changes++);
  connection.rtt = 100;
  connection.dispatchEvent(new Event('change'));
  expect(changes).toBe(0);
  connection.type = 'cellular';
  connection.dispatchEvent(new Event('change'));
  expect(changes).toBe(1);
  page.dispatchEvent(new Event('online'));
  expect(changes).toBe(2);
});

it('the `online` event reports a change where the browser offers nothing better', () => {
  const page = new EventTarget();
  let changes = 0;
  whenNetworkChanges(page, {}, () => changes++);
  page.dispatchEvent(new Event('online'));
  expect(changes).toBe(1);
});

it('a page that becomes visible is reported, one that is hidden is not', () => {
  const page = Object.assign(new EventTarget(), {
    visibilityState: 'visible' as const,
  });
  const shown: string[] = [];
  whenPageIsShown(page, () => shown.push(page.visibilityState));
  for (const state of ['hidden', 'visible'] as const) {
    Object.assign(page, { visibilityState: state });
    page.dispatchEvent(new Event('visibilitychange'));
  }
  expect(shown).toEqual(['visible']);
});
