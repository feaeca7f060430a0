import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  connectToTab,
  ErrorCode,
  ZooKeeper as PageClient,
} from '../../../../src/platform/browser/client.ts';
import { Consent } from '../../../../src/platform/browser/guest/consent.ts';
import {
  HANDSHAKE_CONFIRM,
  GUEST_VERSION,
  HANDSHAKE_ACK,
  HANDSHAKE_ACCEPT,
  HANDSHAKE_BUSY,
} from '../../../../src/platform/browser/guest/handshake.ts';
import type { Pipe, PipeHandler, PipeMessage } from '../../../../src/room/transport/pipe.ts';
import { PipeNetwork } from '../../../../src/room/transport/pipeNetwork.ts';
import { GuestAcceptor } from '../../../../src/platform/browser/guest/guestAcceptor.ts';
import { TabNetwork } from '../../../../src/platform/browser/guest/tabNetwork.ts';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { nodeClock, nodeRandom } from '../../../../src/platform/node/nodeClock.ts';
import { FakeServer } from '../../client/fakeServer.ts';

const TAB = 'https://tab.example';
const APP = 'https://app.example';
const KNOCK = { tabkeeper: 'connect', version: GUEST_VERSION };
const KIB = 1024;
const WITHIN = { timeout: 20_000 };

vi.setConfig({ testTimeout: 60_000 });

const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const clean of cleanups.splice(0)) clean();
});

/** A tab with its server, its acceptor, and a person who answers when the test does. */
class Tab {
  readonly server = new FakeServer();
  readonly questions: { readonly origin: string; readonly answer: (allowed: boolean) => void }[] =
    [];
  readonly remembered: string[] = [];
  readonly opened: Pipe[] = [];
  readonly acceptor: GuestAcceptor;
  readonly #network = new PipeNetwork(1, () => ({ send: () => {}, close: () => {} }), nodeClock);

  constructor(recalled: readonly string[] = []) {
    const consent = new Consent({
      ownOrigin: TAB,
      ask: (origin) => new Promise((resolve) => this.questions.push({ origin, answer: resolve })),
      recall: () => recalled,
      remember: (allowed) => this.remembered.splice(0, Infinity, ...allowed),
    });
    this.acceptor = new GuestAcceptor({ consent, open: (handler) => this.#open(handler) });
    this.#network.listen(
      'client',
      'tab-1',
      (connection) => this.server.accept(connection),
      (reason) => {
        throw new Error(reason);
      },
    );
    cleanups.push(() => this.acceptor.close());
  }

  get askedFor(): readonly string[] {
    return this.questions.map(({ origin }) => origin);
  }

  /** The tab's window, as a page of that origin has it. */
  windowFor(origin: string, lostKnockCount = 0) {
    let left = lostKnockCount;
    const postMessage = (data: unknown, _target: unknown, ports: readonly MessagePort[]): void => {
      if (left-- <= 0) this.acceptor.received({ data, origin, ports });
    };
    return { postMessage } as Pick<Window, 'postMessage'>;
  }

  /** Like the bridge to the Worker: never calls back during a call. */
  #open(handler: PipeHandler): Pipe {
    const soon = (task: () => void): void => queueMicrotask(task);
    const server = this.#network.incoming(
      { port: 'client', to: 1, from: 0 },
      {
        send: (message) => soon(() => handler.message(message)),
        close: () => soon(() => handler.closed('the server closed it')),
      },
    );
    const pipe: Pipe = {
      send: (message) => soon(() => server.message(message)),
      close: () => soon(() => server.closed('the guest is gone')),
    };
    this.opened.push(pipe);
    return pipe;
  }
}

function clientOf(tab: Tab, origin: string, lostKnockCount = 0) {
  const network = new TabNetwork(
    tab.windowFor(origin, lostKnockCount),
    TAB,
    nodeClock,
    () => void zk.close(),
  );
  const zk: ZooKeeper = new ZooKeeper(
    { clock: nodeClock, network, random: nodeRandom },
    { addresses: [TAB], sessionTimeoutMs: 60_000, maxReconnectPauseMs: 20 },
  );
  cleanups.push(() => void zk.close());
  return { zk, network };
}

/** A page's raw port, and what arrives on it. */
function knock(tab: Tab, origin: string, message: unknown = KNOCK) {
  const { port1, port2 } = new MessageChannel();
  const heard: unknown[] = [];
  port1.onmessage = ({ data }: MessageEvent<unknown>) => heard.push(data);
  cleanups.push(() => port1.close());
  tab.acceptor.received({ data: message, origin, ports: [port2] });
  const hears = (what: unknown) =>
    vi.waitFor(() => {
      expect(heard.at(-1)).toEqual(what);
    }, WITHIN);
  return { port: port1, heard, hears };
}

async function admitted(tab: Tab, origin = TAB) {
  const guest = knock(tab, origin);
  guest.port.postMessage(HANDSHAKE_CONFIRM);
  await vi.waitFor(() => {
    expect(guest.heard).toContain(HANDSHAKE_ACCEPT);
  }, WITHIN);
  return guest;
}

let tab: Tab;
beforeEach(() => {
  tab = new Tab();
});

describe('the client in a page', () => {
  const options = { origin: TAB, sessionTimeoutMs: 60_000 };

  it('connects with the window and the origin of a tab, at once or on first use', async () => {
    const lazy = new PageClient(tab.windowFor(TAB), options);
    cleanups.push(() => void lazy.close());
    await lazy.connected();
    const zk = await connectToTab(tab.windowFor(TAB), options);
    cleanups.push(() => void zk.close());
    expect(zk).toBeInstanceOf(PageClient);
    expect(tab.server.connections).toHaveLength(2);
  });

  it('reports a refusal as NoAuth, whether it connects at once or on first use', async () => {
    const noAuth = { code: ErrorCode.NoAuth };
    const lazy = new PageClient(tab.windowFor(APP), options).connected();
    const waiting = connectToTab(tab.windowFor(APP), options);
    const refused = Promise.all([
      expect(lazy).rejects.toMatchObject(noAuth),
      expect(waiting).rejects.toMatchObject(noAuth),
    ]);
    await vi.waitFor(() => {
      expect(tab.askedFor).toEqual([APP]);
    }, WITHIN);
    tab.questions[0]?.answer(false);
    await refused;
  });

  it.each([
    [[], 'the tab did not answer'],
    [[HANDSHAKE_ACK], 'the tab asked its user to allow this page'],
    [[HANDSHAKE_ACK, HANDSHAKE_ACCEPT], 'its server did not open a session'],
    [[HANDSHAKE_ACK, `${HANDSHAKE_BUSY}too many guests`], 'too many guests'],
  ])('says what it was waiting for after the answers %j', async (answers, reason) => {
    const postMessage = (
      _data: unknown,
      _origin: unknown,
      [port]: readonly MessagePort[],
    ): void => {
      for (const answer of answers) port?.postMessage(answer);
    };
    const scripted = { postMessage } as Pick<Window, 'postMessage'>;
    await expect(
      connectToTab(scripted, { ...options, connectTimeoutMs: 600 }),
    ).rejects.toMatchObject({
      code: ErrorCode.ConnectionLoss,
      message: expect.stringContaining(reason),
    });
  });

  it('names the missing argument', async () => {
    const untyped = connectToTab as (...args: unknown[]) => Promise<ZooKeeper>;
    await expect(untyped(null, options)).rejects.toThrow('the tab is missing');
    await expect(untyped(tab.windowFor(TAB))).rejects.toThrow('the option origin is missing');
  });
});

describe('a page that connects to a tab as a client', () => {
  it('gets in at once when it has the same origin', async () => {
    const { zk } = clientOf(tab, TAB);
    await zk.connected();
    expect(tab.server.connections).toHaveLength(1);
    expect(tab.askedFor).toEqual([]);
  });

  it('retries until the tab has loaded', async () => {
    const { zk } = clientOf(tab, TAB, 2);
    await zk.connected();
    expect(tab.opened).toHaveLength(1);
  });

  it('waits for the person at the tab when it has another origin, and asks only once', async () => {
    const first = clientOf(tab, APP);
    const second = clientOf(tab, APP);
    await vi.waitFor(() => {
      expect(tab.askedFor).toEqual([APP]);
    }, WITHIN);
    expect(tab.opened).toHaveLength(0);
    tab.questions[0]?.answer(true);
    await first.zk.connected();
    await second.zk.connected();
    const third = clientOf(tab, APP);
    await third.zk.connected();
    expect(tab.askedFor).toEqual([APP]);
    expect(tab.remembered).toEqual([APP]);
  });

  it('stays refused, and the person is not asked again', async () => {
    const first = clientOf(tab, APP);
    await vi.waitFor(() => {
      expect(tab.askedFor).toEqual([APP]);
    }, WITHIN);
    tab.questions[0]?.answer(false);
    await expect(first.zk.connected()).rejects.toThrow();
    expect(first.network.refusal).toContain(APP);
    const second = clientOf(tab, APP);
    await expect(second.zk.connected()).rejects.toThrow();
    expect(tab.askedFor).toEqual([APP]);
    expect(tab.opened).toHaveLength(0);
    expect(tab.remembered).toEqual([]);
  });

  it('gets in again after the tab reloads', async () => {
    const again = new Tab([APP]);
    await clientOf(again, APP).zk.connected();
    expect(again.askedFor).toEqual([]);
  });

  it('is refused without an origin', async () => {
    const { zk, network } = clientOf(tab, 'null');
    await expect(zk.connected()).rejects.toThrow();
    expect(network.refusal).toContain('null');
    expect(tab.askedFor).toEqual([]);
  });

  it('hears at once that the tab closes, and reconnects when it returns', async () => {
    const { zk } = clientOf(tab, TAB);
    await zk.connected();
    tab.acceptor.close();
    await vi.waitFor(() => {
      expect(tab.server.connections).toHaveLength(2);
      expect(zk.state).toBe('connected');
    }, WITHIN);
  });

  it('loses its connection when the server stops', async () => {
    const { zk } = clientOf(tab, TAB);
    await zk.connected();
    tab.server.connection.destroy();
    await vi.waitFor(() => {
      expect(tab.server.connections).toHaveLength(2);
    }, WITHIN);
  });

  it('learns which version the tab speaks when its own differs', async () => {
    const guest = knock(tab, TAB, { ...KNOCK, version: 99 });
    await guest.hears(
      `nthis tab uses version ${GUEST_VERSION} of the guest protocol, but the page uses version 99`,
    );
  });
});

describe('a hostile page', () => {
  it.each([
    ['a number', 7],
    ['a structure', { tabkeeper: 'connect', version: 1 }],
    ['a long text', 'c'.repeat(KIB)],
    ['more bytes than a message may have', new Uint8Array(65 * KIB)],
    ['a buffer that is no bytes', new ArrayBuffer(8)],
  ])('is cut off after %s', async (_what, message) => {
    const guest = await admitted(tab);
    guest.port.postMessage(message);
    await guest.hears('x');
    await vi.waitFor(() => {
      expect(tab.server.connection.closed).toBe(true);
    }, WITHIN);
  });

  it.each<[string, PipeMessage]>([
    ['bytes', new Uint8Array(4)],
    ['a word', 'a'],
  ])('is cut off when it sends %s before it was let in', async (_what, message) => {
    const guest = knock(tab, APP);
    guest.port.postMessage(HANDSHAKE_CONFIRM);
    guest.port.postMessage(message);
    await guest.hears('x');
    expect(tab.opened).toHaveLength(0);
    tab.questions[0]?.answer(true);
    await admitted(tab, APP);
    expect(tab.opened).toHaveLength(1);
  });

  it('cannot send more than one window ahead', async () => {
    const passed: PipeMessage[] = [];
    const deaf = new GuestAcceptor({
      consent: { mayEnter: () => 'yes' },
      open: () => ({ send: (message) => passed.push(message), close: () => {} }),
    });
    const { port1, port2 } = new MessageChannel();
    cleanups.push(() => port1.close());
    const heard: unknown[] = [];
    port1.onmessage = ({ data }: MessageEvent<unknown>) => heard.push(data);
    deaf.received({ data: KNOCK, origin: TAB, ports: [port2] });
    port1.postMessage(HANDSHAKE_CONFIRM);
    for (let count = 0; count < 100; count++) port1.postMessage(new Uint8Array(64 * KIB));
    await vi.waitFor(() => {
      expect(heard).toEqual([HANDSHAKE_ACK, HANDSHAKE_ACCEPT, 'x']);
    }, WITHIN);
    expect(passed.filter((message) => typeof message !== 'string')).toHaveLength(16);
  });

  it('can send thousands of connect requests without blocking others', async () => {
    const ports = Array.from({ length: 2_000 }, () => {
      const { port1, port2 } = new MessageChannel();
      tab.acceptor.received({ data: KNOCK, origin: APP, ports: [port2] });
      return port1;
    });
    await clientOf(tab, TAB).zk.connected();
    expect(tab.askedFor).toEqual([]);
    for (const port of ports) port.close();
  });

  it('cannot make the tab ask many questions at a time', async () => {
    const sites = ['https://1.example', 'https://2.example', 'https://3.example'];
    for (const site of [...sites, ...sites]) knock(tab, site).port.postMessage(HANDSHAKE_CONFIRM);
    const last = knock(tab, 'https://4.example');
    last.port.postMessage(HANDSHAKE_CONFIRM);
    await last.hears('bthe tab has too many permission prompts pending');
    expect(tab.askedFor).toEqual(['https://1.example']);
    tab.questions[0]?.answer(false);
    await vi.waitFor(() => {
      expect(tab.askedFor).toEqual(['https://1.example', 'https://2.example']);
    }, WITHIN);
  });

  it('cannot take every place for guests', async () => {
    for (let count = 0; count < 20; count++) knock(tab, APP).port.postMessage(HANDSHAKE_CONFIRM);
    const last = knock(tab, APP);
    last.port.postMessage(HANDSHAKE_CONFIRM);
    await last.hears('bthis tab has reached its limit of guests');
    await clientOf(tab, TAB).zk.connected();
    expect(tab.opened).toHaveLength(1);
  });

  it('gets no answer to a message meant for somebody else', async () => {
    const messages = [
      null,
      'connect',
      { tabkeeper: 'other', version: 1 },
      { tabkeeper: 'connect' },
    ];
    const guests = messages.map((message) => knock(tab, TAB, message));
    tab.acceptor.received({ data: KNOCK, origin: TAB, ports: [] });
    await clientOf(tab, TAB).zk.connected();
    expect(guests.flatMap(({ heard }) => heard)).toEqual([]);
  });
});
