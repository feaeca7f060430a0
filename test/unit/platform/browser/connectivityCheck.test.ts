/** The check before a talk, on a network whose browsers reach the room server and not each other. */

import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import {
  type ConnectivityState,
  startConnectivityCheck,
} from '../../../../src/platform/browser/connectivityCheck.ts';

const URL = 'ws://rooms.example/signal';
const KEY = new Uint8Array(16).fill(7);

/** Never finds a way to another page, and never reports that. */
class LostConnection extends EventTarget {
  readonly iceConnectionState = 'new';

  createDataChannel(): object {
    return { readyState: 'connecting', close: () => {} };
  }

  createOffer(): Promise<never> {
    return new Promise(() => {});
  }

  close(): void {}
}

/** A page's socket to a room server that passes everything on to the other pages. */
class RoomSocket {
  static open: RoomSocket[] = [];
  static isServerThere = true;
  static sentCount = 0;
  readonly readyState = 1;
  onmessage: ((event: { data: unknown }) => void) | null = null;
  onclose: ((event: { code: number; reason: string }) => void) | null = null;

  constructor() {
    setTimeout(() => {
      if (!RoomSocket.isServerThere) {
        this.onclose?.({ code: 1006, reason: '' });
        return;
      }
      this.onmessage?.({ data: `welcome ${RoomSocket.open.length} pings` });
      RoomSocket.open.push(this);
    });
  }

  send(message: Uint8Array<ArrayBuffer> | string): void {
    if (typeof message === 'string') {
      setTimeout(() => this.onmessage?.({ data: 'pong' }));
      return;
    }
    RoomSocket.sentCount++;
    const data = message.slice();
    new DataView(data.buffer).setUint32(0, 1 + RoomSocket.open.indexOf(this));
    for (const other of RoomSocket.open) {
      if (other !== this) setTimeout(() => other.onmessage?.({ data: data.buffer }));
    }
  }

  close(): void {}
}

const ends: (() => void)[] = [];

/** Opens the page. Returns all of its messages, the newest last. */
function openCheck(): readonly ConnectivityState[] {
  const said: ConnectivityState[] = [];
  ends.push(startConnectivityCheck(URL, KEY, (meeting) => said.push(meeting)));
  return said;
}

function openWithoutWebRtc(): readonly ConnectivityState[] {
  const { RTCPeerConnection } = globalThis;
  Reflect.deleteProperty(globalThis, 'RTCPeerConnection');
  const said = openCheck();
  vi.stubGlobal('RTCPeerConnection', RTCPeerConnection);
  return said;
}

beforeEach(() => {
  vi.useFakeTimers();
  for (const name of ['RTCPeerConnection', 'RTCSessionDescription', 'RTCIceCandidate']) {
    vi.stubGlobal(name, LostConnection);
  }
  vi.stubGlobal('WebSocket', RoomSocket);
  RoomSocket.open = [];
  RoomSocket.isServerThere = true;
});

afterEach(() => {
  for (const end of ends.splice(0)) end();
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

it('the check reports to both pages within ten seconds that only the room server connects them', () => {
  const page = openCheck();
  vi.advanceTimersByTime(60_000);
  expect(page).toEqual(['alone']);
  const phone = openCheck();
  vi.advanceTimersByTime(1_000);
  expect([page.at(-1), phone.at(-1)]).toEqual(['trying', 'trying']);
  vi.advanceTimersByTime(9_000);
  expect([page.at(-1), phone.at(-1)]).toEqual(['relayed', 'relayed']);
});

it('the check says on both pages that one browser has no WebRTC, whichever page opens first', () => {
  const phone = openWithoutWebRtc();
  const page = openCheck();
  const later = openWithoutWebRtc();
  vi.advanceTimersByTime(60_000);
  expect(page).toEqual(['alone', 'otherWithout', 'otherWithout']);
  for (const states of [phone, later]) expect(states).toEqual(['alone', 'noWebRtc', 'noWebRtc']);
});

it('the check answers every phone that has read its code', () => {
  const pages = [openCheck(), openCheck(), openCheck()];
  vi.advanceTimersByTime(1_000);
  const { sentCount } = RoomSocket;
  vi.advanceTimersByTime(9_000);
  expect(pages.map((page) => page.at(-1))).toEqual(['relayed', 'relayed', 'relayed']);
  expect(RoomSocket.sentCount).toBe(sentCount);
});

it('the check says that the page cannot reach the room server', () => {
  RoomSocket.isServerThere = false;
  const page = openCheck();
  vi.advanceTimersByTime(1);
  expect(page).toEqual(['noServer']);
});
