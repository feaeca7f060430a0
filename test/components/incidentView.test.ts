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
  ['apache-killed-leader', 'Stopped'],
  ['tabkeeper-killed-leader-restarted', 'Stopped'],
  ['tabkeeper-stopped-leader', 'Stopped'],
  ['apache-frozen-leader', 'Not responding'],
])('the leader of %s is drawn as “%s”', async (name, label) => {
  const files = await Promise.all(
    Object.entries(LOGS)
      .filter(([path]) => path.includes(`/${name}/`))
      .map(async ([path, url]) => {
        const content = await (await fetch(url)).blob();
        // The harness wraps plain objects in proxies, which cannot be sent to a Worker.
        return Object.assign(Object.create(null) as object, { path, content });
      }),
  );
  show(IncidentView, { files, isShown: true, note: null, onopendata: () => {} });
  const leader = page.getByTestId('member').nth(2);
  await expect.element(leader).toHaveAttribute('data-sid', '3');
  expect(leader.element().textContent).toContain(label);
});
