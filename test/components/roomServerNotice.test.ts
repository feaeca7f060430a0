/**
 * The notice about a missing room server mentions the browser's local network permission only where
 * it can apply.
 */

import { expect, test } from 'vitest';
import { NO_ANSWER_REASON, UNREACHABLE_REASON } from '../../src/room/transport/relayConnection.ts';
import { listCauses } from '../../src/ui/base/util/blockedWebSocket.ts';
import RoomServerNotice from '../../src/ui/pages/room/RoomServerNotice.svelte';
import { show } from './harness/shown.svelte.ts';

const PERMISSION = 'Chrome and Edge ask before a public page may connect to your local network';

function showNotice(pageHost: string, serverHost: string, problem = UNREACHABLE_REASON): string {
  const { host } = show(RoomServerNotice, { url: `wss://${serverHost}/signal`, problem, pageHost });
  return host.textContent.replaceAll(/\s+/g, ' ');
}

test.each([
  'localhost:8080',
  'rooms.localhost',
  'laptop.local',
  '127.0.0.1:8080',
  '10.0.0.7',
  '100.64.0.7',
  '169.254.1.7',
  '172.16.0.7',
  '172.31.0.7',
  '192.168.1.20:8080',
  '[::1]:8080',
  '[fd12:3456::7]',
  '[fe80::7]',
])('a public page mentions the permission for a room server at %s', (server) => {
  expect(showNotice('site.example', server)).toContain(PERMISSION);
});

test('the notice mentions the permission while the room server is silent, as it is during the browser’s prompt', () => {
  expect(showNotice('site.example', '10.0.0.7', NO_ANSWER_REASON)).toContain(PERMISSION);
});

test.each([
  'rooms.example',
  '10.rooms.example',
  'local.example',
  '203.0.113.7',
  '100.128.0.7',
  '172.32.0.7',
  '[2600::7]',
  '[fd::7]',
])('a public page does not mention it for a room server at %s', (server) => {
  expect(showNotice('site.example', server)).not.toContain(PERMISSION);
});

test('a page from the local network does not mention it', () => {
  expect(showNotice('192.168.1.20', '192.168.1.20:8080')).not.toContain(PERMISSION);
  expect(showNotice('localhost', '10.0.0.7')).not.toContain(PERMISSION);
});

test('the notice does not mention it once the room server has answered', () => {
  const refusal = 'it says: this room is full';
  expect(showNotice('site.example', '10.0.0.7', refusal)).not.toContain(PERMISSION);
});

test('a guest on the host’s network is told about sharing, not about proxies', () => {
  const text = showNotice('192.168.1.20', '192.168.1.20:8080');
  expect(text).toContain('This tab cannot reach the host');
  expect(text).not.toContain('proxy');
});

test('a page without a WebSocket says that a tunnel gets a new link, and names the host before a filter', () => {
  expect(listCauses('a-b.trycloudflare.com', false)).toMatch(/host.*new link.*proxy or filter/);
  expect(listCauses('rooms.example', false)).not.toMatch(/link|Private Relay/);
});
