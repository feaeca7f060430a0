/** Each refusal by an ACL offers Sign in, and the offer leads to success. */

import { expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { CREATOR_ALL_ACL, READ_ACL_UNSAFE } from '../../src/core/wire/dataRecords.ts';
import { chooseInMenu, field, showTree, znode } from './harness/shownTree.ts';

const dialog = page.getByRole('dialog');
const problem = page.getByTestId('problem');

/** Shows the tree with `/app` selected, and then gives `path` to a user. */
async function protect(path: string, acl = CREATOR_ALL_ACL) {
  const shown = await showTree();
  await znode('app').click();
  await expect.element(field).toHaveValue('data');
  await shown.writer.addAuth('digest', 'al:pw');
  await shown.writer.setACL(path, acl);
  shown.change({ aclChangeCount: 1 });
  return shown;
}

const protectFromWrites = () => protect('/app', [...CREATOR_ALL_ACL, ...READ_ACL_UNSAFE]);

async function signIn(): Promise<void> {
  await page.getByTestId('sign-in').click();
  await expect.element(page.getByTestId('acl-credential')).toHaveFocus();
  await userEvent.keyboard('al:pw{Enter}');
  await expect.element(page.getByTestId('acl-credential')).not.toBeInTheDocument();
}

test('a znode that another client protects shows no error, and is readable after Sign in', async () => {
  await protect('/app');
  await expect.element(page.getByTestId('no-value')).toMatchTextContent('Its ACL does not let');
  expect(problem.query()).toBeNull();
  await signIn();
  await expect.element(field).toHaveValue('data');
  await expect.element(page.getByTestId('signed-in')).toMatchTextContent('Signed in as al.');
});

test('Export offers it', async () => {
  await protect('/app/part');
  await chooseInMenu('export');
  await expect.element(problem).toMatchTextContent('The ACL of /app/part');
  await signIn();
  await expect.element(problem).not.toBeInTheDocument();
});

test('Save offers it, and keeps the text', async () => {
  const { writer } = await protectFromWrites();
  await field.fill('mine');
  await page.getByTestId('save').click();
  await signIn();
  await page.getByTestId('save').click();
  await expect.poll(async () => (await writer.exists('/app'))?.version).toBe(1);
});

test('Undo offers it', async () => {
  const { writer } = await protect('/app/part');
  await field.fill('mine');
  await page.getByTestId('save').click();
  await expect.element(page.getByTestId('undo')).toBeVisible();
  await writer.setACL('/app', [...CREATOR_ALL_ACL, ...READ_ACL_UNSAFE]);
  await page.getByTestId('undo').getByRole('button').click();
  await signIn();
  await page.getByTestId('undo').getByRole('button').click();
  await expect.element(field).toHaveValue('data');
});

test('Create offers it, and signing in does not submit the form', async () => {
  const { writer } = await protectFromWrites();
  await page.getByTestId('create').click();
  await page.getByTestId('create-path').fill('/app/new');
  await page.getByTestId('create-confirm').click();
  await signIn();
  await expect.element(problem).not.toBeInTheDocument();
  expect(await writer.exists('/app/new')).toBeNull();
  await page.getByTestId('create-confirm').click();
  await expect.poll(() => writer.exists('/app/new')).not.toBeNull();
});

test('Delete offers it, and counts again', async () => {
  await protect('/app/part');
  await page.getByTestId('delete').click();
  await signIn();
  await expect.element(dialog).toMatchTextContent('This also deletes its only child.');
});

test('a refusal that no ACL has caused does not offer it', async () => {
  await showTree();
  await page.getByTestId('create').click();
  await page.getByTestId('create-path').fill('/app');
  await page.getByTestId('create-confirm').click();
  await expect.element(problem).toMatchTextContent('already exists');
  expect(page.getByTestId('sign-in').query()).toBeNull();
});
