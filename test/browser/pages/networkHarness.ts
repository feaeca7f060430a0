/**
 * Two servers' networks in one page, using the full path between two tabs: out of one "Worker"
 * through a message port, over a link, and into the other through a message port.
 */

import { BroadcastLink } from '../../../src/platform/browser/net/broadcastLink.ts';
import { LinkPair } from '../../../src/room/transport/linkPair.ts';
import { createPeerLinkFactory } from '../../../src/platform/browser/net/peerLinks.ts';
import type { PeerLink, PeerLinkHandler } from '../../../src/room/transport/peerLink.ts';
import { CryptoRandom, WorkerClock } from '../../../src/platform/browser/worker/workerWorld.ts';
import type { PipeFrame } from '../../../src/room/transport/pipeMux.ts';
import type { LinkSignal } from '../../../src/room/membership/signalling/messages.ts';
import { newId } from '../../../src/room/membership/signalling/signalling.ts';
import { LinkedTab } from '../../acceptance/linkedTab.ts';
import type { LossyHarness } from '../../acceptance/lossyLink.ts';
import type { NetworkHarness } from '../../acceptance/network.ts';
import { pause, settle, until } from './waiting.ts';

const newTab = (sid: number, moves: boolean): LinkedTab =>
  new LinkedTab(sid, moves, new WorkerClock(), (toPage, toWorker) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = ({ data }: MessageEvent<readonly PipeFrame[]>) => toPage(data);
    port2.onmessage = ({ data }: MessageEvent<readonly PipeFrame[]>) => toWorker(data);
    return {
      page: { post: (frames, transfer) => port1.postMessage(frames, transfer) },
      worker: { post: (frames, transfer) => port2.postMessage(frames, transfer) },
    };
  });

/** Via the page, as in browsers that cannot transfer a data channel. */
export const makeWebRtcHarness = (): Promise<NetworkHarness> => makeLinked(false);

/** With a transferred data channel, bypassing the page. */
export const makeMovedHarness = (): Promise<NetworkHarness> => makeLinked(true);

/** Without WebRTC, through the room server that served this page. */
export async function makeRelayHarness(): Promise<LossyHarness> {
  const relay = {
    url: new URL('relay', location.href.replace(/^http/, 'ws')).href,
    key: new Uint8Array(32),
    random: new CryptoRandom(),
  };
  const makeLink = createPeerLinkFactory(relay);
  const linked = await makeLinked(false, (kind, ...rest) =>
    kind === 'webrtc' ? { refused: 'no WebRTC here' } : makeLink(kind, ...rest),
  );
  return { ...linked, dropMessages: () => mute(WebSocket.prototype, 'send') };
}

/** Makes that method do nothing. Returns a function that restores it. */
function mute<Carrier extends object>(prototype: Carrier, method: keyof Carrier): () => void {
  const original = prototype[method];
  Reflect.set(prototype, method, () => {});
  return () => Reflect.set(prototype, method, original);
}

async function makeLinked(
  moves: boolean,
  makeLink = createPeerLinkFactory(null),
): Promise<Omit<LossyHarness, 'dropMessages'>> {
  const near = newTab(2, moves);
  const far = newTab(1, moves);
  const clock = new WorkerClock();
  const makePair = (tab: LinkedTab, opens: boolean, other: () => LinkPair) =>
    new LinkPair(opens, {
      clock,
      newLinkId: () => newId(new CryptoRandom()),
      signal: (signal: LinkSignal) => clock.soon(() => other().signalled(signal)),
      makeLink,
      minTimeoutMs: () => 5_000,
      sameBrowser: () => false,
      incoming: tab.incoming,
      control: () => {},
      events: () => {},
      changed: () => {},
    });
  const nearPair: LinkPair = makePair(near, true, () => farPair);
  const farPair: LinkPair = makePair(far, false, () => nearPair);
  near.dial = (port, handler) => nearPair.dial(port, handler);
  far.dial = (port, handler) => farPair.dial(port, handler);
  nearPair.connect();
  await until(() => nearPair.state === 'up' && farPair.state === 'up', 'a link');
  const keepAlive = (): void => {
    for (const pair of [nearPair, farPair]) pair.tick('keep-alive', clock.now());
  };
  const network = harness(near, far, () => {
    nearPair.end('the test is over');
    farPair.end('the test is over');
    if (moves && near.movedCount + far.movedCount === 0)
      throw new Error('no data channel was transferred');
  });
  return { ...network, keepAlive };
}

export async function makeBroadcastHarness(): Promise<LossyHarness> {
  const near = newTab(2, false);
  const far = newTab(1, false);
  const name = `acceptance/${Math.random()}`;
  const nearLink: PeerLink = new BroadcastLink(name, true, handlerOf(near));
  const farLink: PeerLink = new BroadcastLink(name, false, handlerOf(far));
  near.dial = (port, handler) => nearLink.open(port, handler);
  far.dial = (port, handler) => farLink.open(port, handler);
  return {
    ...harness(near, far, () => {
      nearLink.close();
      farLink.close();
    }),
    dropMessages: () => mute(BroadcastChannel.prototype, 'postMessage'),
    keepAlive: () => {
      for (const link of [nearLink, farLink]) link.sendControl('keep-alive');
    },
  };
}

function handlerOf(tab: LinkedTab): PeerLinkHandler {
  return {
    up: () => {},
    incoming: tab.incoming,
    moving: () => null,
    control: () => {},
    events: () => {},
    signal: () => {},
    hopeless: () => {},
    closed: () => {},
  };
}

function harness(near: LinkedTab, far: LinkedTab, stop: () => void): NetworkHarness {
  return {
    near: near.network,
    far: far.network,
    farAddress: () => 'tab-1',
    until,
    settle,
    stop: async () => {
      stop();
      await pause(0);
    },
  };
}
