/** Writes a picture only if it looks different from the stored one, because git keeps every version of it in full. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { extname } from 'node:path';

/** `ImageDecoder` needs a secure context. The route below answers this URL, so no request leaves the browser. */
const BLANK_URL = 'https://pictures.invalid/';

/** Chromium decodes the pictures, since no library of ours reads WebP or GIF. */
export async function savePicture(browser, path, bytes) {
  const isUnchanged = existsSync(path) && (await looksLikeFile(browser, path, bytes));
  if (!isUnchanged) writeFileSync(path, bytes);
  console.log(
    `${path}: ${isUnchanged ? 'unchanged' : `written, ${Math.round(bytes.length / 1024)} KiB`}`,
  );
}

async function looksLikeFile(browser, path, bytes) {
  const page = await browser.newPage();
  try {
    await page.route(BLANK_URL, (route) => route.fulfill({ contentType: 'text/html', body: '' }));
    await page.goto(BLANK_URL);
    const type = `image/${extname(path).slice(1)}`;
    const decode = (file) =>
      page.evaluateHandle(decodeFrames, { type, base64: Buffer.from(file).toString('base64') });
    return await page.evaluate(lookAlike, [await decode(readFileSync(path)), await decode(bytes)]);
  } finally {
    await page.close();
  }
}

/** Runs in the page. */
async function decodeFrames({ type, base64 }) {
  const decoder = new ImageDecoder({ type, data: Uint8Array.fromBase64(base64) });
  await Promise.all([decoder.tracks.ready, decoder.completed]);
  const frames = [];
  for (let frameIndex = 0; frameIndex < decoder.tracks.selectedTrack.frameCount; frameIndex++) {
    const { image } = await decoder.decode({ frameIndex });
    const { displayWidth: width, displayHeight: height, duration } = image;
    const canvas = new OffscreenCanvas(width, height).getContext('2d');
    canvas.drawImage(image, 0, 0);
    image.close();
    frames.push({ width, height, duration, data: canvas.getImageData(0, 0, width, height).data });
  }
  return frames;
}

/** Compares two pictures, each a list of RGBA frames. It runs in the page, so it can use nothing else of this module. */
export function lookAlike([stored, taken]) {
  // Antialiasing and lossy compression change a channel by less than this, out of 255.
  const NOISE = 48;
  // Fewer pixels than a changed digit has.
  const MAX_CHANGED_COUNT = 4;
  // A new shade of a background stays below the noise in each pixel, but adds up.
  const MAX_MEAN_DIFFERENCE = 0.5;

  function isSameFrame(one, other) {
    if (one.width !== other.width || one.height !== other.height) return false;
    if (one.duration !== other.duration) return false;
    let changedCount = 0;
    let sum = 0;
    for (let pixel = 0; pixel < one.data.length; pixel += 4) {
      let difference = 0;
      for (let at = pixel; at < pixel + 4; at++)
        difference = Math.max(difference, Math.abs(one.data[at] - other.data[at]));
      if (difference > NOISE) changedCount++;
      sum += difference;
    }
    return changedCount <= MAX_CHANGED_COUNT && sum <= MAX_MEAN_DIFFERENCE * one.width * one.height;
  }

  return (
    stored.length === taken.length && stored.every((frame, at) => isSameFrame(frame, taken[at]))
  );
}
