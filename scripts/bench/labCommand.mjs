/** Measures how long the lab's page takes to show one more command at the end of a long run. */
import { TIMEOUT_MS } from './roomTabs.mjs';

const CLICK_COUNT = 7;
/** Virtual time between the run's commands. */
const GAP_MS = 50;
/** Real time between two clicks, as when a person reads the result first. */
const PAUSE_MS = 1_000;

/** A saved run in which a client writes again and again, shown just after its last command. */
function savedRun(commandCount) {
  const writes = Array.from(
    { length: commandCount - 3 },
    (_, index) => `@${500 + index * GAP_MS} set Alice /hello ${index}`,
  );
  const head = ['tabkeeper run 1', 'ensemble 3 seed=7', '@0 start 1 2 3', '@300 client Alice 1'];
  const text = [...head, '@400 create Alice /hello 0', ...writes, ''].join('\n');
  const timeMs = 500 + writes.length * GAP_MS;
  return JSON.stringify({
    content: { branches: [{ id: 1, text, fork: null }], files: [] },
    current: 1,
    view: {
      position: { eventCount: Number.MAX_SAFE_INTEGER, commandCount, timeMs },
      seenMs: timeMs,
    },
    lastViews: [null],
    savedAtMs: Date.now(),
  });
}

/** Runs in the page. Clicks "Set", and times it until the script, the client and the data all show the command. */
async function timeCommand(value) {
  const find = (id) => document.querySelector(`[data-testid=${id}]`);
  const pause = () => find('play').ariaLabel === 'Pause' && find('play').click();
  find('client-value').value = value;
  find('client-value').dispatchEvent(new Event('input', { bubbles: true }));
  const button = [...find('client').querySelectorAll('button')].find(
    ({ textContent }) => textContent === 'Set',
  );
  const isShown = () =>
    find('run').querySelector('[aria-current] code').textContent.endsWith(value) &&
    find('server-data').ariaBusy === 'false';
  const startMs = performance.now();
  await new Promise((resolve) => {
    const observer = new MutationObserver(() => {
      if (!isShown()) return;
      observer.disconnect();
      resolve();
    });
    observer.observe(document.body, { subtree: true, childList: true, attributes: true });
    button.click();
  });
  const tookMs = performance.now() - startMs;
  pause();
  return tookMs;
}

/** Returns the median time in ms from a click until its command is shown, at the end of a run of this length. */
export async function measureCommand(page, address, commandCount) {
  await page.addInitScript(
    (saved) => sessionStorage.setItem('tabkeeper.lab.v1.current', saved),
    savedRun(commandCount),
  );
  await page.goto(address);
  await page.getByTestId('client').waitFor({ timeout: TIMEOUT_MS });
  const times = [];
  for (let index = 0; index < CLICK_COUNT; index++) {
    await page.waitForTimeout(PAUSE_MS);
    times.push(await page.evaluate(timeCommand, `click${index}`));
  }
  const shownCount = Number(
    /[\d,]+(?= commands)/
      .exec(await page.getByText(/^\s*Show all [\d,]+ commands/).textContent())[0]
      .replace(',', ''),
  );
  if (shownCount !== commandCount + CLICK_COUNT) {
    throw new Error(`the run has ${shownCount} commands, so the clicks were not at its end`);
  }
  return times.sort((one, other) => one - other)[CLICK_COUNT >> 1];
}
