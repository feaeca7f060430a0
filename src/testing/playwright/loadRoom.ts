/** Loads a room in a new tab, and fails at once if a proxy keeps the tab from the app or its room server. */

import type { Page, Response } from '@playwright/test';
import { errorMessage } from '../../core/base/errors.ts';
import { evaluate } from './adapter.ts';
import { explainTimeout } from './pageText.ts';
import { within } from './within.ts';

/** Chromium's and Firefox's errors. */
const PROXY_FAILURE = /\b(?:ERR_(?:\w*PROXY|TUNNEL|SOCKS)|NS_ERROR_\w*PROXY)\w*/;
const LOOPBACK_HOSTS = ['127.0.0.1', 'localhost', '[::1]'];
const PROBE_TIMEOUT_MS = 10_000;

export async function loadRoom(page: Page, url: string): Promise<void> {
  const loading = page.goto(url);
  try {
    await explainTimeout(page, 'load', loading);
  } catch (cause) {
    const [failure] = PROXY_FAILURE.exec(errorMessage(cause)) ?? [];
    throw failure === undefined || !URL.canParse(url) ? cause : proxyError(url, failure);
  }
  const response = await loading;
  if (response === null || !(await isProxiedLoopback(response))) return;
  if (!response.ok()) throw proxyError(response.url(), `it answered with ${response.status()}`);
  // A proxy on this machine may work.
  if ((await within(PROBE_TIMEOUT_MS, evaluate(page, reachesRoomServer))) !== true)
    throw proxyError(response.url(), 'no WebSocket gets through it');
}

async function isProxiedLoopback(response: Response): Promise<boolean> {
  const { hostname, port } = new URL(response.url());
  if (!LOOPBACK_HOSTS.includes(hostname) || port === '') return false;
  const server = await response.serverAddr();
  return server !== null && server.port > 0 && server.port !== Number(port);
}

/** Runs in the page. The room server accepts any name of a room. */
function reachesRoomServer(): Promise<boolean> {
  const url = new URL(`signal/${'0'.repeat(32)}`, location.href);
  const socket = new WebSocket(url.href.replace(/^http/, 'ws'));
  return new Promise<boolean>((resolve) => {
    socket.addEventListener('open', () => resolve(true));
    socket.addEventListener('close', () => resolve(false));
  }).finally(() => socket.close());
}

function proxyError(url: string, reason: string): Error {
  const { origin, hostname } = new URL(url);
  return new Error(
    `A proxy keeps the tab from Tabkeeper at ${origin} (${reason}). Add this line to the option proxy: bypass: '${hostname}'`,
  );
}
