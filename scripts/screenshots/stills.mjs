/** The screenshots of the manual, and the pictures that chat apps show for a link to each page. */
import { deflateRawSync } from 'node:zlib';
import { savePicture } from './pictures.mjs';
import {
  create,
  openRoom,
  openTab,
  SCREENSHOT_OPTIONS,
  waitForHeadline,
  waitUntilServing,
} from './room.mjs';

const LAB_RUN = `tabkeeper run 1
ensemble 3 seed=7
@0 start 1 2 3
@20 client Alice 1
@30 create Alice /config 41
@40 create Alice /workers 2
@50 set Alice /config 42`;
const MAX_STEP_COUNT = 60;
/** A preview is shown small, so the front page's has only the title and the cluster. */
const HERO_ONLY = '.hero { min-height: 84vh } .hero ~ * { display: none !important }';

export async function save(page, name) {
  await page.mouse.move(0, 0);
  await page.evaluate(async () => {
    document.activeElement?.blur();
    await document.fonts.ready;
  });
  // WebP keeps the package small, but not every chat app shows it.
  const format = name.startsWith('preview-') ? { type: 'png' } : { type: 'webp', quality: 80 };
  const path = `docs/images/${name}.${format.type}`;
  const bytes = await page.screenshot({ ...SCREENSHOT_OPTIONS, ...format, animations: 'disabled' });
  await savePicture(page.context().browser(), path, bytes);
}

/** Presses a key until the locator matches. */
async function stepUntil(page, key, locator) {
  for (let step = 0; step < MAX_STEP_COUNT; step++) {
    if ((await locator.count()) > 0) return;
    await page.keyboard.press(key);
    await page.waitForTimeout(150);
  }
  throw new Error(`${locator} did not appear within ${MAX_STEP_COUNT} presses of ${key}.`);
}

const message = (page, kind) => page.locator(`[data-testid=message][data-kind=${kind}]`);

/** A past tree draws an arrow on each row until it has asked which have children. */
const waitForLeaves = (page) =>
  page.getByTestId('past-tree').locator('[aria-selected=true]:not([aria-expanded])').waitFor();

async function showLab(page) {
  await page.goto(`/lab#run=${deflateRawSync(LAB_RUN).toString('base64url')}`);
  await page.getByTestId('tab-script').click();
  await page.getByTestId('run').getByText('set Alice').click();
  await page.getByTestId('tab-data').click();
  await page.getByTestId('tab-data').blur();
  await stepUntil(page, 'ArrowRight', message(page, 'ack'));
}

async function showLesson(page) {
  const paused = page.locator('[data-testid=lesson][data-is-moving=false]');
  await page.goto('/learn#lesson=leader-crashes');
  await paused.waitFor();
  await page.getByTestId('lesson-next').click();
  await page.getByTestId('lesson-answer').first().waitFor();
  await paused.waitFor();
}

async function showIncident(page) {
  await page.goto('/inspect');
  await page.getByTestId('sample-incident').click();
  await page.getByTestId('cause').first().waitFor();
}

async function showBrokenLock(page) {
  await page.goto('/code#exercise=lock');
  await page.getByTestId('break-code').click();
  await page.getByRole('button', { name: 'Show step 2' }).click();
}

export async function capturePages(context) {
  const page = await context.newPage();
  await showLab(page);
  await save(page, 'lab');
  await showLesson(page);
  await save(page, 'lesson');
  await showBrokenLock(page);
  await save(page, 'code');
  await showIncident(page);
  await save(page, 'incident');
  await page.getByTestId('close-files').click();
  await page.getByTestId('sample-directory').click();
  await page.getByTestId('txn').filter({ hasText: 'setData' }).last().click();
  await page.getByTestId('txn-detail').waitFor();
  await waitForLeaves(page);
  await save(page, 'inspector');
}

export async function capturePreviews(context) {
  const page = await context.newPage();
  await page.goto('/');
  await waitForHeadline(page, 'is the leader');
  await page.addStyleTag({ content: HERO_ONLY });
  await save(page, 'preview-index');
  await showLesson(page);
  await save(page, 'preview-learn');
  await showLab(page);
  await save(page, 'preview-lab');
  await showBrokenLock(page);
  await save(page, 'preview-code');
  await showIncident(page);
  await save(page, 'preview-inspect');
  // The build still has the picture from before this run.
  await page.route('**/room-*.webp', (route) => route.fulfill({ path: 'docs/images/room.webp' }));
  await page.goto('/docs');
  await page.getByRole('article').getByRole('heading').first().waitFor();
  await save(page, 'preview-docs');
}

export async function captureRoom(context) {
  const { url, leader, followers } = await openRoom(context);
  const [page] = followers;
  await page.bringToFront();
  await create(page, '/app', '');
  await create(page, '/app/config', '{"replicas": 3}');
  // A leader that closes before it has reported the writes would get question marks in its row.
  await page.getByTestId('log-cell').filter({ hasText: '/app/config' }).nth(2).waitFor();
  // Servers report every message only while the Messages tab is open.
  await page.getByTestId('tab-messages').click();
  await page.getByTestId('sequence-rows').waitFor();
  await leader.close({ runBeforeUnload: true });
  await waitForHeadline(page, 'took over');
  await page.getByTestId('sequence-rows').press('End');
  const detail = page.getByTestId('message-detail');
  await stepUntil(page, 'ArrowUp', detail.filter({ hasText: 'LEADERINFO' }));
  await save(page, 'sequence');

  await page.getByTestId('back-to-live').click();
  await page.getByTestId('watch-election').click();
  await page.locator('[data-testid=replay-step][data-kind=switch]').click();
  await page.evaluate(() => document.getAnimations().forEach((animation) => animation.finish()));
  await save(page, 'replay');

  await page.getByTestId('back-to-live').click();
  await page.getByTestId('tab-data').click();
  await waitUntilServing(await openTab(context, url));
  await page.bringToFront();
  await create(page, '/hello', 'world');
  await page.evaluate(() => globalThis.tabkeeper.client.setData('/app/config', '{"replicas": 5}'));
  await selectConfig(page.getByTestId('tree-view'));
  await waitForHeadline(page, 'leader.');
  await page.getByTestId('member').filter({ hasText: 'in sync' }).nth(1).waitFor();
  await page.getByTestId('log-cell').filter({ hasText: 'set' }).nth(2).waitFor();
  await page.getByRole('treeitem', { name: 'hello' }).waitFor();
  // The animation of the writes ends later than the writes.
  await page.getByTestId('message').filter({ hasText: /\w/ }).first().waitFor({ state: 'hidden' });
  await save(page, 'room');

  await page.getByTestId('znode-history').click();
  await page.getByTestId('znode-change').first().waitFor();
  await waitForLeaves(page);
  await save(page, 'history');
}

async function selectConfig(view) {
  await view.getByRole('treeitem', { name: 'app' }).click();
  await view.getByRole('tree').press('ArrowRight');
  await view.getByRole('treeitem', { name: 'config' }).first().click();
}
