/** Records the README's animation: three tabs side by side, and a failover in slow motion as one of them shows it. */
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import gifenc from 'gifenc';
import { PNG } from 'pngjs';
import { savePicture } from './pictures.mjs';
import { create, openRoom, SCREENSHOT_OPTIONS, waitForHeadline } from './room.mjs';

const PATH = 'docs/images/failover.gif';
const TAB = { width: 370, height: 720 };
/** One tab in the place of all three. */
const WIDE_TAB = { width: 3 * (TAB.width + 2) + 2 * 14 - 2, height: TAB.height };
const FRAME_MS = 160;
/** How long a still picture, or the first frame of a new headline, stays. */
const HOLD_MS = 2_200;
/** The last palette entry marks the pixels that are the same as in the previous frame. */
const UNCHANGED = 255;
const FONT = 'node_modules/@fontsource-variable/inter/files/inter-latin-wght-normal.woff2';

export async function recordAnimation(context) {
  const { tabs, leader, followers } = await openRoom(context);
  const [watched] = followers;
  const frames = [];
  const everyTab = (action) => Promise.all(tabs.filter((tab) => !tab.isClosed()).map(action));
  const still = async (caption) => {
    await everyTab((tab) => tab.setViewportSize(TAB));
    // The last messages have to arrive.
    await delay(2_000);
    frames.push({ caption, delayMs: HOLD_MS, windows: await Promise.all(tabs.map(captureTab)) });
  };

  await create(watched, '/hello', 'world');
  await watched.getByTestId('slow-motion').click();
  await watched.mouse.move(0, 0);
  await everyTab((tab) => tab.getByRole('treeitem', { name: 'hello' }).waitFor());
  await everyTab((tab) => waitForHeadline(tab, 'is the leader'));
  await still('Three tabs, three ZooKeeper servers, in slow motion');

  await watched.setViewportSize(WIDE_TAB);
  await delay(1_000);
  const caption = 'Close the leader’s tab, and watch the real election';
  frames.push({ caption, delayMs: HOLD_MS, windows: [await captureTab(watched)] });
  const failOver = async () => {
    await leader.close({ runBeforeUnload: true });
    await watched.getByTestId('watch-election').waitFor({ state: 'hidden' });
    await watched.getByTestId('watch-election').waitFor();
    await watched.getByTestId('election-results').waitFor();
  };
  frames.push(...(await record(watched, caption, failOver())));
  await still('There is a new leader, and the data is still there');

  await everyTab((tab) => tab.close());
  const gif = encodeGif(await compose(await context.newPage(), frames));
  await savePicture(context.browser(), PATH, gif);
}

/** Takes screenshots until the action ends. Playback pauses at each new headline, so that it can be read. */
async function record(tab, caption, action) {
  const frames = [];
  const done = action.then(() => true);
  const readHeadline = () => tab.getByTestId('why-now').innerText();
  const seen = new Set([await readHeadline()]);
  for (let isDone = false; !isDone;) {
    const next = Promise.race([done, delay(FRAME_MS, false)]);
    const headline = await readHeadline();
    const windows = [await captureTab(tab)];
    // A headline that changed meanwhile may not be the one in the picture.
    const isNew = !seen.has(headline) && headline === (await readHeadline());
    if (isNew) seen.add(headline);
    frames.push({ caption, delayMs: isNew ? HOLD_MS : FRAME_MS, windows });
    isDone = await next;
  }
  return frames;
}

async function captureTab(tab) {
  if (tab.isClosed()) return null;
  const image = await tab.screenshot(SCREENSHOT_OPTIONS);
  const [title, icon] = await tab.evaluate(() => [
    document.title,
    document.querySelector('link[rel=icon]').href,
  ]);
  return { title, icon, image: `data:image/png;base64,${image.toString('base64')}` };
}

/** Puts each frame's screenshots side by side, under each tab's own title and icon. */
async function compose(page, frames) {
  await page.setViewportSize({ width: 3 * (TAB.width + 2) + 4 * 14, height: TAB.height + 112 });
  await page.setContent(`<style>
    @font-face { font-family: Inter; font-weight: 100 900; src: url(data:font/woff2;base64,${readFileSync(FONT, 'base64')}) }
    body { margin: 0; background: #ecedfd; color: #1a1a1e; font: 14px Inter }
    h1 { margin: 0; font: 650 26px/62px Inter; letter-spacing: -0.02em; text-align: center }
    main { display: grid; grid-auto-flow: column; grid-auto-columns: 1fr; gap: 14px; padding: 0 14px }
    section { overflow: hidden; border: 1px solid #b4b6bd; border-radius: 10px; background: #d9dbe3 }
    section > img { display: block }
    p { display: flex; gap: 8px; align-items: center; width: fit-content; height: 28px; margin: 6px 8px 0;
      padding: 0 14px 0 10px; border-radius: 8px 8px 0 0; background: white }
    .closed { display: grid; place-items: center; border-style: dashed; background: none; color: #5d616b; font-size: 22px }
  </style><h1></h1><main></main>`);
  const pictures = [];
  for (const { caption, windows, delayMs } of frames) {
    const html = windows.map((tab) =>
      tab === null
        ? '<section class="closed">Tab closed</section>'
        : `<section><p><img width="18" src="${tab.icon}">${tab.title}</p><img src="${tab.image}"></section>`,
    );
    await page.evaluate(
      async ([heading, sections]) => {
        document.querySelector('h1').textContent = heading;
        document.querySelector('main').innerHTML = sections;
        await Promise.all([...document.images].map((image) => image.decode()));
      },
      [caption, html.join('')],
    );
    pictures.push({ ...PNG.sync.read(await page.screenshot()), delayMs });
  }
  return pictures;
}

/** All frames share one palette, and each stores only the pixels that changed. */
function encodeGif(pictures) {
  const samples = pictures.filter(({ delayMs }) => delayMs >= HOLD_MS).map(({ data }) => data);
  const palette = gifenc.quantize(new Uint8Array(Buffer.concat(samples)), UNCHANGED);
  const nearest = new Map();
  const gif = gifenc.GIFEncoder();
  let previous = null;
  for (const { data, width, height, delayMs } of pictures) {
    // `applyPalette` rounds colours to 16 bits, which turns white into the light grey next to it.
    const indexes = Uint8Array.from({ length: width * height }, (_, pixel) => {
      const color = data.readUIntBE(4 * pixel, 3);
      if (!nearest.has(color))
        nearest.set(
          color,
          gifenc.nearestColorIndex(palette, data.subarray(4 * pixel, 4 * pixel + 3)),
        );
      return nearest.get(color);
    });
    const changes = indexes.map((index, pixel) =>
      index === previous?.[pixel] ? UNCHANGED : index,
    );
    gif.writeFrame(changes, width, height, {
      ...(previous === null && { palette }),
      delay: delayMs,
      transparent: previous !== null,
      transparentIndex: UNCHANGED,
      // Leaves the frame in place under the next one.
      dispose: 1,
    });
    previous = indexes;
  }
  gif.finish();
  return gif.bytes();
}
