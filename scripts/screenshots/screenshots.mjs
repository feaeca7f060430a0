/**
 * Retakes the images in `docs/images` from the built app, and replaces those that look different:
 * `npm run screenshots [-- <group>...]`. The groups are `pages`, `room`, `talk`, `film`, `previews` and `animation`.
 */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { chromium } from '@playwright/test';
import { ensureChromium } from '../setup/chromium.mjs';
import { recordAnimation } from './animation.mjs';
import { captureFilm } from './film.mjs';
import { capturePages, capturePreviews, captureRoom } from './stills.mjs';
import { captureTalk } from './talk.mjs';

const LAPTOP = { viewport: { width: 1366, height: 768 } };
const GROUPS = {
  pages: { capture: capturePages, options: LAPTOP },
  room: { capture: captureRoom, options: LAPTOP },
  talk: { capture: captureTalk, options: LAPTOP },
  film: { capture: captureFilm, options: LAPTOP },
  // Scales to the 1200 x 630 pixels that `vite/linkPreview.ts` declares, with room for the transaction logs.
  previews: {
    capture: capturePreviews,
    options: { viewport: { width: 1440, height: 756 }, deviceScaleFactor: 5 / 6 },
  },
  animation: { capture: recordAnimation, options: {} },
};

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(GROUPS);
const unknown = names.find((name) => !Object.hasOwn(GROUPS, name));
if (unknown !== undefined) {
  console.error(`Unknown group "${unknown}". Choose from: ${Object.keys(GROUPS).join(', ')}.`);
  process.exit(2);
}

const server = spawn(process.execPath, ['bin/tabkeeper.js', '--port', '0'], {
  stdio: ['ignore', 'pipe', 'inherit'],
});
process.on('exit', () => server.kill());
const baseURL = await readUrl(server.stdout);
const browser = await chromium.launch({
  executablePath: await ensureChromium(),
  // Without subpixel antialiasing, text has no coloured fringes when an image is scaled.
  args: ['--no-sandbox', '--disable-lcd-text'],
});
try {
  for (const name of names) {
    const { capture, options } = GROUPS[name];
    const context = await browser.newContext({ baseURL, colorScheme: 'light', ...options });
    await capture(context);
    await context.close();
  }
} finally {
  await browser.close();
  server.kill();
}

async function readUrl(output) {
  for await (const line of createInterface({ input: output })) {
    const url = /http:\/\/[\w.]+:\d+/.exec(line)?.[0];
    if (url !== undefined) return url;
  }
  throw new Error('The room server exited without printing its URL.');
}
