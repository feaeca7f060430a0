/** The layout checker finds each kind of problem, and finds none in the largest cluster that a room allows. */

import { afterEach, describe, expect, onTestFinished, test } from 'vitest';
import { page } from 'vitest/browser';
import { epoch, sid, zxid } from '../../src/core/wire/ids.ts';
import type { Member } from '../../src/room/membership/admin.ts';
import ClusterView from '../../src/ui/views/cluster/ClusterView.svelte';
import { findLayoutProblems } from '../browser/harness/layout.ts';
import { FakeStage } from './harness/fakeStage.ts';
import { drawn, show } from './harness/shown.svelte.ts';

function problemsOf(html: string): string[] {
  const host = document.createElement('div');
  host.innerHTML = html;
  document.body.append(host);
  onTestFinished(() => host.remove());
  return findLayoutProblems();
}

const NARROW = 'width: 2rem; white-space: nowrap';

describe('the layout checker', () => {
  test.each([
    ['<p style="width: 200vw">Wide</p>', 'the page scrolls sideways'],
    [`<p style="${NARROW}; overflow: hidden">A long sentence</p>`, '"A long sentence" is cut off'],
    ['<p style="height: 0.5rem; overflow: hidden">Too tall</p>', '"Too tall" is cut off'],
    ['<p style="position: fixed; left: -1rem">Off screen</p>', '"Off screen" is cut off'],
    ['<p style="height: 0; margin: 0">One</p><p style="margin: 0">Two</p>', '"One" overlaps "Two"'],
  ])('reports %s', (html, problem) => {
    expect(problemsOf(html)).toEqual([problem]);
  });

  test.each([
    ['text that scrolls', `<p style="${NARROW}; overflow: auto">A long sentence</p>`],
    ['shortened data', `<p translate="no" style="${NARROW}; overflow: hidden">/a/long/path</p>`],
    ['invisible text', '<p style="height: 0; margin: 0; opacity: 0">One</p><p>Two</p>'],
    ['text behind a dialog', '<p style="height: 0; margin: 0">One</p><p role="dialog">Two</p>'],
  ])('accepts %s', (_, html) => {
    expect(problemsOf(html)).toEqual([]);
  });
});

describe('32 observers', () => {
  afterEach(() => page.viewport(1280, 900));

  const member = (id: number, voterCount: number): Member => ({
    sid: sid(id),
    kind: id <= voterCount ? 'participant' : 'observer',
    isSelf: id === 1,
    disk: 'here',
    presence: 'here',
    state: id === voterCount ? 'LEADING' : id < voterCount ? 'FOLLOWING' : 'OBSERVING',
    serving: true,
    zxid: zxid(0x100000001n),
    loggedZxid: zxid(0x100000001n),
    epoch: epoch(1),
    clientCount: 1,
    link: id === 1 ? null : { state: 'up', via: 'webrtc' },
  });

  // The cluster view's size in a room on a phone, a laptop and a desktop.
  test.each([
    { voterCount: 3, width: 390, height: 300 },
    { voterCount: 7, width: 390, height: 300 },
    { voterCount: 5, width: 860, height: 340 },
    { voterCount: 7, width: 1220, height: 860 },
  ])('fit beside $voterCount voters in $width x $height', async ({ voterCount, width, height }) => {
    await page.viewport(width, height);
    const feed = await FakeStage.listening(voterCount);
    const count = voterCount + 32;
    await feed.setMembers(
      Array.from({ length: count }, (_, index) => member(index + 1, voterCount)),
    );
    const { host } = show(ClusterView, { cluster: feed.cluster });
    Object.assign(host.style, { display: 'flex', flexDirection: 'column', height: '100vh' });
    await expect.poll(() => page.getByTestId('member').elements().length).toBe(count);
    await drawn();
    expect(findLayoutProblems()).toEqual([]);
    for (const server of page.getByTestId('member').all())
      await expect.element(server).toBeInViewport({ ratio: 0.99 });
  });
});
