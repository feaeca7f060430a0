/** The page's colours for a canvas. It cannot use CSS variables, so the browser resolves them on an element. */

import type { Palette } from './drawSequence.ts';

/** `probe` is an invisible element of the page. Its colour is changed. */
export function paletteOf(probe: HTMLElement): Palette {
  const resolve = (name: string): string => {
    probe.style.color = `var(--${name})`;
    return getComputedStyle(probe).color;
  };
  return {
    text: resolve('text'),
    quiet: resolve('text-muted'),
    line: resolve('border'),
    accent: resolve('accent'),
    raised: resolve('surface-muted'),
    ground: resolve('bg'),
    kinds: {
      vote: resolve('vote'),
      sync: resolve('sync'),
      request: resolve('request'),
      proposal: resolve('proposal'),
      ack: resolve('ack'),
      commit: resolve('commit'),
      ping: resolve('ping'),
    },
  };
}

/** Calls `changed` when the page's colours or size may have changed. Returns a function that stops it. */
export function onLookChange(changed: () => void): () => void {
  const dark = matchMedia('(prefers-color-scheme: dark)');
  const attributes = new MutationObserver(changed);
  attributes.observe(document.documentElement, { attributes: true });
  dark.addEventListener('change', changed);
  return () => {
    attributes.disconnect();
    dark.removeEventListener('change', changed);
  };
}
