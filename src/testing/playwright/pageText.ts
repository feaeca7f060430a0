/** Explains a wait that has timed out in a tab: which server it is, and what its page says. */

import type { Frame, Page } from '@playwright/test';
import { withStackOf } from '../shared/waits.ts';
import { evaluate } from './adapter.ts';
import { within } from './within.ts';

const READ_TIMEOUT_MS = 1_000;
const MAX_QUOTE_LENGTH = 400;

/** The server that a tab has had or should get. A page without a seat cannot say that itself. */
export const expectedSids = new WeakMap<Page | Frame, number>();

function readInPage(): { sid: number | undefined; text: string } {
  // The most specific part first: the whole room would include the znodes' data.
  const part = ['[data-testid=why-now]', '.headline[role=status]', 'main', 'body']
    .map((selector) => document.querySelector<HTMLElement>(selector))
    .find((element) => element !== null);
  return { sid: globalThis.tabkeeper?.status().sid, text: part?.innerText ?? '' };
}

export async function describePage(tab: Page | Frame): Promise<{ name: string; quote: string }> {
  const page = await within(READ_TIMEOUT_MS, evaluate(tab, readInPage));
  const sid = (page instanceof Error ? undefined : page.sid) ?? expectedSids.get(tab);
  const name = sid === undefined ? 'a new tab' : `server ${sid}`;
  if (page instanceof Error) return { name, quote: `The page of ${name} does not answer.` };
  const text = page.text.replace(/\s+/g, ' ').trim();
  const short = text.length > MAX_QUOTE_LENGTH ? `${text.slice(0, MAX_QUOTE_LENGTH)}…` : text;
  return {
    name,
    quote: text === '' ? `The page of ${name} is blank.` : `The page of ${name} says: "${short}"`,
  };
}

export async function describeTimeout(
  tab: Page | Frame,
  goal: string,
  timeoutMs?: number,
): Promise<string> {
  const { name, quote } = await describePage(tab);
  const after = timeoutMs === undefined ? '' : ` after ${timeoutMs} ms`;
  return `Timed out${after} while waiting for ${name} to ${goal}.\n${quote}`;
}

/** Awaits one of Playwright's waits. Its `TimeoutError` keeps its class, which callers may test. */
export async function explainTimeout(
  tab: Page | Frame,
  goal: string,
  wait: Promise<unknown>,
  timeoutMs?: number,
): Promise<void> {
  try {
    await wait;
  } catch (error) {
    if (!(error instanceof Error) || error.name !== 'TimeoutError') throw error;
    error.message = await describeTimeout(tab, goal, timeoutMs);
    throw withStackOf(new Error(), error);
  }
}
