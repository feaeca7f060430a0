/** Mounts a component as the app would, and unmounts it after the test. */

import { type Component, flushSync, mount, unmount } from 'svelte';
import { onTestFinished } from 'vitest';
import '../../../src/ui/app.css';
import { keepFocus } from '../../../src/ui/base/util/keepFocus.ts';

// As on every page.
keepFocus();

/** `change` updates the component's props. */
export function show<Props extends Record<string, unknown>>(
  component: Component<Props>,
  properties: Props,
): { readonly host: HTMLElement; change(other: Partial<Props>): void } {
  const host = document.createElement('main');
  document.body.append(host);
  const props = $state(properties);
  const mounted = mount(component, { target: host, props });
  flushSync();
  onTestFinished(async () => {
    await unmount(mounted);
    host.remove();
  });
  return {
    host,
    change: (other) => {
      Object.assign(props, other);
      flushSync();
    },
  };
}

/** Waits two frames, so that all pending drawing is done. */
export async function drawn(): Promise<void> {
  for (let frame = 0; frame < 2; frame++) await new Promise(requestAnimationFrame);
}
