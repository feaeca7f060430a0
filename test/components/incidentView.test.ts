/** The first screen of an incident, from the logs of real servers. */

import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import IncidentView from '../../src/extras/diagnose/pages/incident/IncidentView.svelte';
import { show } from './harness/shown.svelte.ts';

const LOGS = import.meta.glob<string>('../unit/extras/diagnose/incidents/*-leader*/*', {
  query: '?url&no-inline',
  import: 'default',
  eager: true,
});

test.each([
  'apache-killed-leader',
  'apache-killed-observed-leader',
  'apache-stopped-leader',
  'tabkeeper-killed-leader',
  'tabkeeper-killed-leader-abrupt-end',
  'tabkeeper-killed-leader-restarted',
  'tabkeeper-killed-observed-leader',
  'tabkeeper-stopped-leader',
])('the leader of %s is drawn as stopped', async (name) => {
  const files = await Promise.all(
    Object.entries(LOGS)
      .filter(([path]) => path.includes(`/${name}/`))
      .map(async ([path, url]) => ({ path, content: await (await fetch(url)).blob() })),
  );
  show(IncidentView, { files, isShown: true, note: null, onopendata: () => {} });
  const title = page.getByTestId('cause').first().getByRole('heading').first();
  await expect.element(title).toBeVisible();
  const sid = /Server (\d)/.exec(title.element().textContent)?.[1];
  const card = (): Element | null =>
    document.querySelector(`[data-testid=member][data-sid="${sid}"]`);
  await expect
    .poll(() => card()?.textContent, { message: title.element().textContent })
    .toContain('Stopped');
});
