/** A speaker and phones on real servers in virtual time: who may answer, read and change something. */

import { describe, expect, it, vi } from 'vitest';
import { Op, ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { Answerer, type GivenAnswer } from '../../../../src/room/audience/answerer.ts';
import { Asker, type QuestionDraft } from '../../../../src/room/audience/asker.ts';
import { answersPath, readQuestion } from '../../../../src/room/audience/question.ts';
import { createViewerPolicy } from '../../../../src/room/audience/viewerPolicy.ts';
import { createDemo } from '../../../../src/room/demo/director.ts';
import type { World } from '../../../../src/core/ports/world.ts';
import { VIEWER_ID } from '../../../../src/events/recording/index.ts';
import { SimEnsemble } from '../../../../src/platform/sim/ensemble.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import { Perms } from '../../../../src/core/wire/dataRecords.ts';
import type { WritePolicy } from '../../../../src/core/config/writePolicy.ts';
import { remoteOf } from '../../../../src/room/transport/pipeNetwork.ts';
import { sampleSize, TEST_SEED } from '../../seed.ts';
import { ErrorCode, KeeperError } from '../../../../src/core/wire/errorCodes.ts';
import type { RoomSecret } from '../../../../src/room/membership/invites/roomLink.ts';
import { testRandom } from '../membership/testWorld.ts';

const SECRET = { right: 'control', seed: new Uint8Array(16).fill(7) } as const;
/** A restored room has the same znodes, and another secret. */
const RESTORED = { right: 'control', seed: new Uint8Array(16).fill(8) } as const;
const COLOURS: QuestionDraft = {
  text: 'Which colour?',
  options: ['Red', 'Blue'],
  leaderAfter: null,
};

interface Phone {
  readonly zk: ZooKeeper;
  readonly part: Answerer;
}

class TestAudience {
  readonly #ensemble: SimEnsemble;

  readonly #speakers = new Set<string | null>();

  /** Viewers may edit, which is when a poll is least protected. */
  private constructor(seed: number) {
    const policy = createViewerPolicy(() => ({ viewersMayEdit: true }));
    const writePolicy: WritePolicy = ({ client }, write, facts) =>
      policy({ client: remoteOf(this.#speakers.has(client) ? 1 : VIEWER_ID) }, write, facts);
    this.#ensemble = new SimEnsemble({ seed, participantCount: 3, config: { writePolicy } });
  }

  static async open(seed = 1): Promise<TestAudience> {
    const audience = new TestAudience(seed);
    audience.#ensemble.startAll();
    await audience.#ensemble.untilServing();
    return audience;
  }

  get leader(): number {
    return Number(this.#ensemble.leader());
  }

  get epoch(): number {
    return Number(this.#ensemble.status(this.leader)?.epoch);
  }

  /** The number of transactions in the leader's epoch. A refused write takes one too. */
  get txnCount(): number {
    return Number((this.#ensemble.status(this.leader)?.zxid ?? 0n) & 0xffffffffn);
  }

  sleep(durationMs: number): Promise<void> {
    return this.#ensemble.simulation.sleep(durationMs);
  }

  settle<T>(promise: Promise<T>): Promise<T> {
    return this.#ensemble.simulation.settle(promise);
  }

  until(condition: () => boolean): Promise<void> {
    return this.#ensemble.until(condition, 'what the test waits for', 20_000);
  }

  crash(sid: number): void {
    this.#ensemble.crash(sid);
  }

  async client({ isSpeaker = false } = {}): Promise<[ZooKeeper, World]> {
    const machine = this.#ensemble.clientMachine();
    if (isSpeaker) this.#speakers.add(machine.name);
    const world = machine.boot();
    const addresses = [1, 2, 3].map((sid) => this.#ensemble.clientAddress(sid));
    const zk = new ZooKeeper(world, { addresses, sessionTimeoutMs: 4_000 });
    await this.settle(zk.connected());
    return [zk, world];
  }

  async speaker(): Promise<Asker> {
    const [speaker] = await this.speakerWithClient();
    return speaker;
  }

  /** A speaker, and its client, which has the speaker's rights. */
  async speakerWithClient(secret: RoomSecret = SECRET): Promise<[Asker, ZooKeeper]> {
    const [zk, { clock, random }] = await this.client({ isSpeaker: true });
    return [new Asker(zk, clock, random, secret, () => {}), zk];
  }

  async phone(seed: number, given: GivenAnswer | null = null): Promise<Phone> {
    const [zk, { clock }] = await this.client();
    const secret = testRandom(seed).bytes(16);
    return { zk, part: new Answerer(zk, clock, secret, given, () => {}) };
  }

  /** The error code of a refused request; 0: the request succeeded. */
  codeOf(promise: Promise<unknown>): Promise<number> {
    return this.settle(
      promise.then(
        () => 0,
        (error: unknown) => {
          if (error instanceof KeeperError) return error.code;
          throw error;
        },
      ),
    );
  }
}

/** An audience in which two phones have answered. */
async function answered() {
  const audience = await TestAudience.open();
  const [speaker, zk] = await audience.speakerWithClient();
  await audience.settle(speaker.ask(COLOURS));
  const [one, two] = [await audience.phone(1), await audience.phone(2)];
  await audience.until(() => one.part.question !== null && two.part.question !== null);
  one.part.answer(1);
  two.part.answer(1);
  await audience.until(() => speaker.counts[1] === 2);
  const { question } = speaker;
  if (question === null) throw new Error('nothing was asked');
  return { audience, speaker, zk, one, two, question };
}

/** Ends the poll, and resolves with its result. */
async function end(audience: TestAudience, speaker: Asker): Promise<readonly number[]> {
  await audience.settle(speaker.settle(null));
  await audience.until(() => Boolean(speaker.question?.outcome));
  return speaker.counts;
}

describe('a question to the audience', () => {
  it('accepts one answer from each phone, which may change it until the question closes', async () => {
    const { audience, speaker, one, two } = await answered();
    one.part.answer(0);
    await audience.until(() => speaker.counts.join() === '1,1');
    await audience.settle(speaker.settle(0));
    await audience.until(() => two.part.question?.outcome !== null);
    expect(two.part.question?.outcome).toEqual({ right: 0, counts: [1, 1] });
    two.part.answer(0);
    expect(two.part.own).toEqual({ option: 1, state: 'stored' });
  });

  it('leaves the phones and the other pages when it is cleared', async () => {
    const { audience, speaker, one } = await answered();
    const other = await audience.speaker();
    await audience.settle(speaker.settle(0));
    await audience.until(() => Boolean(speaker.question?.outcome && other.question?.outcome));
    await audience.settle(speaker.clear());
    await audience.until(() => one.part.question === null && other.question === null);
    await audience.settle(speaker.ask(COLOURS));
    await audience.until(() => one.part.question?.outcome === null);
  });

  it('leaves the phones at the first suggestion after its verdict, and not before', async () => {
    const { audience, speaker, one } = await answered();
    const [zk] = await audience.client();
    await audience.settle(createDemo(zk));
    await audience.settle(zk.setData('/demo/step', '1'));
    await audience.settle(speaker.settle(0));
    const late = await audience.phone(3);
    await audience.until(() =>
      [one, late].every(({ part }) => part.question?.outcome?.right === 0),
    );
    await audience.settle(zk.setData('/demo/step', '2'));
    await audience.until(() => [one, late].every(({ part }) => part.question === null));
    expect(speaker.question?.outcome?.right).toBe(0);
  });

  it('is not replaced by an older question that was still being closed', async () => {
    const { audience, speaker } = await answered();
    const [slow, zk] = await audience.speakerWithClient();
    await audience.until(() => slow.counts[1] === 2);
    const getChildren = zk.getChildren.bind(zk);
    let resume = (): void => {};
    const resumed = new Promise<void>((resolve) => (resume = resolve));
    vi.spyOn(zk, 'getChildren').mockImplementationOnce(async (path) => {
      await resumed;
      return getChildren(path);
    });
    const closing = slow.settle(0);
    await audience.until(() => Boolean(speaker.question?.closing));
    await end(audience, speaker);
    await audience.settle(speaker.ask({ ...COLOURS, text: 'And now?' }));
    await audience.until(() => slow.question?.text === 'And now?');
    resume();
    await audience.settle(closing);
    const { data } = await audience.settle(zk.getData('/tabkeeper-polls/question'));
    const stored = readQuestion(new TextDecoder().decode(data ?? new Uint8Array()));
    expect(stored).toMatchObject({ text: 'And now?', outcome: null });
  });

  it('counts an answer given while the same option is being written for the previous question', async () => {
    const { audience, speaker, one } = await answered();
    let resume = (): void => {};
    const resumed = new Promise<void>((resolve) => (resume = resolve));
    vi.spyOn(one.zk, 'addAuth').mockReturnValueOnce(resumed);
    one.part.answer(0);
    await end(audience, speaker);
    await audience.settle(speaker.ask({ ...COLOURS, text: 'And now?' }));
    await audience.until(() =>
      [one.part, speaker].every(({ question }) => question?.text === 'And now?'),
    );
    one.part.answer(0);
    resume();
    await audience.until(() => speaker.counts[0] === 1);
    expect(speaker.counts).toEqual([1, 0]);
  });

  it('hides each answer from other phones, which cannot change or delete it either', async () => {
    const { audience, one, two } = await answered();
    const path = (await audience.settle(one.zk.getEphemerals()))[0]?.replace('-receipt', '');
    if (path === undefined) throw new Error('the first phone has no answer');
    expect(await audience.codeOf(two.zk.getData(path))).toBe(ErrorCode.NoAuth);
    expect(await audience.codeOf(two.zk.getACL(path))).toBe(ErrorCode.NoAuth);
    expect(await audience.codeOf(two.zk.setData(path, '0'))).toBe(ErrorCode.NoAuth);
    expect(await audience.codeOf(two.zk.setACL(path, []))).not.toBe(0);
    expect(await audience.codeOf(two.zk.delete(path))).toBe(ErrorCode.NoAuth);
    expect(await audience.codeOf(two.zk.setData('/tabkeeper-polls/question', 'mine'))).toBe(
      ErrorCode.NoAuth,
    );
    expect(await audience.codeOf(one.zk.getData(path))).toBe(0);
  });

  it('accepts only one answer from a session, with a small ACL', async () => {
    const { audience, two, question } = await answered();
    const [fresh] = await audience.client();
    const path = `${answersPath(question)}/${'0'.repeat(32)}`;
    const acl = [{ perms: Perms.READ, id: { scheme: 'digest', id: question.reader } }];
    const ephemeral = { mode: CreateMode.EPHEMERAL, acl };
    const answer = (given = acl) => [
      Op.create(`${path}-receipt`, '', ephemeral),
      Op.create(path, '0', { acl: given }),
    ];
    const long = [{ perms: Perms.READ, id: { scheme: 'digest', id: `${'x'.repeat(999)}:y` } }];
    const sequential = { mode: CreateMode.PERSISTENT_SEQUENTIAL, acl };
    for (const [zk, ops] of [
      [two.zk, answer()],
      [two.zk, [Op.create(path, '0', ephemeral)]],
      [fresh, [Op.create(path, '0', { acl })]],
      [fresh, [Op.create(path.slice(0, -10), '0', sequential)]],
      [fresh, answer(long)],
      [fresh, answer([...acl, ...acl, ...acl])],
    ] as const) {
      expect(await audience.codeOf(zk.multi(ops))).toBe(ErrorCode.NoAuth);
    }
    expect(await audience.codeOf(fresh.multi(answer()))).toBe(0);
    expect(await audience.codeOf(fresh.delete(`${path}-receipt`))).toBe(ErrorCode.NoAuth);
  });

  it('counts a phone once after its page reloads, and lets it change its answer', async () => {
    const { audience, speaker, one } = await answered();
    one.part.stop();
    const again = await audience.phone(1, one.part.given);
    await audience.until(() => again.part.own?.option === 1);
    again.part.answer(0);
    await audience.until(() => speaker.counts.join() === '1,1');
  });

  it('counts the answers of phones that have left, through a failover and on a page that opens later', async () => {
    const { audience, speaker, one, two } = await answered();
    speaker.stop();
    for (const phone of [one, two]) {
      phone.part.stop();
      await audience.settle(phone.zk.close());
    }
    const { leader } = audience;
    audience.crash(leader);
    // Long enough for the leader to look for empty containers.
    await audience.sleep(130_000);
    const later = await audience.speaker();
    await audience.until(() => later.question !== null);
    expect(await end(audience, later)).toEqual([0, 2]);
  });

  it('leaves no answers in the tree once it has ended', async () => {
    const { audience, speaker, zk } = await answered();
    await end(audience, speaker);
    const { children } = await audience.settle(zk.getChildren('/tabkeeper-polls'));
    expect(children.toSorted()).toEqual(['counter', 'question']);
  });

  it('is not replaced from a second tab while it is open', async () => {
    const { audience, speaker } = await answered();
    const second = await audience.speaker();
    await expect(audience.settle(second.ask(COLOURS))).rejects.toThrow('Another poll is open');
    expect(await end(audience, speaker)).toEqual([0, 2]);
  });

  it.each(['the first', 'a later'])(
    'is asked by only one of two tabs that ask %s one at once',
    async (which) => {
      const audience = await TestAudience.open();
      const pages = [await audience.speaker(), await audience.speaker()] as const;
      if (which === 'a later') {
        await audience.settle(pages[0].ask(COLOURS));
        await audience.until(() => pages[0].question !== null);
        await end(audience, pages[0]);
        await audience.until(() => Boolean(pages[1].question?.outcome));
      }
      const results = await audience.settle(
        Promise.allSettled(pages.map((page) => page.ask(COLOURS))),
      );
      expect(results.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected']);
    },
  );
});

describe('a phone’s answer', () => {
  it('is unconfirmed without a quorum, and stored once it is acknowledged', async () => {
    const { audience, speaker, one } = await answered();
    await audience.until(() => one.part.own?.state === 'stored');
    audience.crash(audience.leader);
    one.part.answer(0);
    expect(one.part.own).toEqual({ option: 0, state: 'unconfirmed' });
    await audience.until(() => one.part.own?.state === 'stored');
    expect(await end(audience, speaker)).toEqual([1, 1]);
  });

  it.each(Array.from({ length: sampleSize(25, 500) }, (_, index) => TEST_SEED + index))(
    'is in the result if it is called stored, whenever the poll ends (seed %i)',
    async (seed) => {
      const audience = await TestAudience.open(seed);
      const [draws, speaker] = [testRandom(seed).bytes(64).values(), await audience.speaker()];
      const draw = (count: number): number => (draws.next().value ?? 0) % count;
      await audience.settle(speaker.ask(COLOURS));
      const phones: Answerer[] = [];
      while (phones.length < 6) phones.push((await audience.phone(phones.length + 1)).part);
      await audience.until(() => phones.every(({ question }) => question !== null));
      const [endStep, crashStep] = [draw(12), draw(36)];
      let ending: Promise<unknown> = Promise.resolve();
      for (let step = 0; step < 12; step++) {
        phones[draw(6)]?.answer(draw(2));
        if (step === endStep) ending = speaker.settle(0).catch((error: unknown) => error);
        if (step === crashStep) audience.crash(audience.leader);
        await audience.sleep(draw(4));
      }
      // The speaker presses the button again after an error.
      if ((await audience.settle(ending)) !== undefined) await audience.settle(speaker.settle(0));
      await audience.until(() => phones.every(({ question }) => Boolean(question?.outcome)));
      await audience.sleep(3_000);

      const counts = phones[0]?.question?.outcome?.counts ?? [];
      const stored = phones.flatMap(({ own }) => (own?.state === 'stored' ? [own.option] : []));
      const unsure = phones.filter(({ own }) => own?.state === 'unconfirmed').length;
      for (const [option, count] of counts.entries()) {
        const certain = stored.filter((one) => one === option).length;
        expect(count).toBeGreaterThanOrEqual(certain);
        expect(count).toBeLessThanOrEqual(certain + unsure);
      }
      expect(counts).toHaveLength(2);
    },
  );

  it('is not taken by a full poll, and the phone knows why', async () => {
    const { audience, question } = await answered();
    const [filler] = await audience.client();
    const acl = [{ perms: Perms.READ, id: { scheme: 'digest', id: question.reader } }];
    const path = `${answersPath(question)}/${'0'.repeat(32)}`;
    const receipt = Op.create(`${path}-receipt`, '', { mode: CreateMode.EPHEMERAL, acl });
    await audience.settle(filler.multi([receipt]));
    const { zk, part } = await audience.phone(3);
    const exists = zk.exists.bind(zk);
    vi.spyOn(zk, 'exists').mockImplementation(async (...args) => {
      const stat = await exists(...args);
      return stat && { ...stat, numChildren: stat.numChildren + 1_994 };
    });
    await audience.until(() => part.question !== null);
    part.answer(0);
    await audience.until(() => part.own?.state !== 'unconfirmed');
    expect(part.own?.state).toBe('full');
  });

  it('is written again if the answers were deleted while the poll was open', async () => {
    const { audience, speaker, zk, question } = await answered();
    const parent = answersPath(question);
    const { children } = await audience.settle(zk.getChildren(parent));
    const paths = [...children.map((name) => `${parent}/${name}`), parent];
    await audience.settle(zk.multi(paths.map((path) => Op.delete(path))));
    await audience.sleep(2_000);
    expect((await audience.settle(zk.getChildren(parent))).children).toHaveLength(4);
    expect(await end(audience, speaker)).toEqual([0, 2]);
  });
});

it('a poll is ended by another page if the page that started to end it has gone', async () => {
  const { audience, speaker, zk, one } = await answered();
  await audience.speaker();
  vi.spyOn(zk, 'getChildren').mockReturnValue(new Promise(() => {}));
  void speaker.settle(1);
  await audience.until(() => Boolean(one.part.question?.outcome));
  expect(one.part.question?.outcome).toEqual({ right: 1, counts: [0, 2] });
});

describe('in a restored room', () => {
  async function answerIn(audience: TestAudience, speaker: Asker): Promise<readonly number[]> {
    const { part } = await audience.phone(3);
    await audience.until(() => speaker.question?.outcome === null);
    await audience.until(() => part.question?.id === speaker.question?.id);
    part.answer(0);
    await audience.until(() => part.own?.state === 'stored');
    return end(audience, speaker);
  }

  async function restore(audience: TestAudience, old: Asker, ...phones: readonly Phone[]) {
    for (const part of [old, ...phones.map(({ part }) => part)]) part.stop();
    return audience.speakerWithClient(RESTORED);
  }

  it('a new poll works', async () => {
    const { audience, speaker: old, one, two } = await answered();
    await end(audience, old);
    const [speaker] = await restore(audience, old, one, two);
    await audience.settle(speaker.ask(COLOURS));
    expect(await answerIn(audience, speaker)).toEqual([1, 0]);
  });

  it('an open poll is asked again, and its unreadable answers go when it ends', async () => {
    const { audience, speaker: old, one, two } = await answered();
    const [speaker, zk] = await restore(audience, old, one, two);
    expect(await answerIn(audience, speaker)).toEqual([1, 0]);
    expect(speaker.question).toMatchObject({ text: COLOURS.text, isRepeated: true });
    const { children } = await audience.settle(zk.getChildren('/tabkeeper-polls'));
    expect(children.toSorted()).toEqual(['counter', 'question']);
  });

  it('an open question about the old room’s next leader leaves the phones', async () => {
    const audience = await TestAudience.open();
    const [old, { part }] = [await audience.speaker(), await audience.phone(1)];
    await audience.settle(old.ask({ ...COLOURS, leaderAfter: { epoch: 1, sids: [1, 2] } }));
    await audience.until(() => part.question !== null);
    await restore(audience, old);
    await audience.until(() => part.question === null);
  });

  it.each([
    ['of the same room are removed too', SECRET, false],
    ['of a backup stay, since their ACL names the old room', RESTORED, true],
  ])('polls work beside those of 2.0.0, which %s', async (_, secret, stays) => {
    const { audience, speaker: old, zk, one, two, question } = await answered();
    const withAnyone = (perms: number) => ({
      acl: [
        { perms: Perms.ALL, id: { scheme: 'digest', id: question.reader } },
        { perms, id: { scheme: 'world', id: 'anyone' } },
      ],
    });
    const answers = `/hall/answers-${question.id}`;
    await audience.settle(old.remove());
    await audience.settle(
      zk.multi([
        Op.create('/hall', '', withAnyone(Perms.READ)),
        Op.create('/hall/counter', '', withAnyone(Perms.READ | Perms.WRITE)),
        Op.create('/hall/question', JSON.stringify(question), withAnyone(Perms.READ)),
        Op.create(answers, '', withAnyone(Perms.CREATE)),
        Op.create(`${answers}/${'0'.repeat(32)}`, '1', withAnyone(0)),
      ]),
    );
    for (const part of [old, one.part, two.part]) part.stop();
    const [speaker] = await audience.speakerWithClient(secret);
    await audience.settle(speaker.ask(COLOURS));
    expect(await answerIn(audience, speaker)).toEqual([1, 0]);
    expect(await audience.settle(speaker.remove())).toEqual(
      stays ? [{ path: '/hall', cause: 'otherRoom' }] : [],
    );
    const { children } = await audience.settle(zk.getChildren('/'));
    expect(children.toSorted()).toEqual(stays ? ['hall', 'zookeeper'] : ['zookeeper']);
  });
});

describe('removing the polls', () => {
  it('deletes their znodes, even during a poll, and the phones show nothing of them', async () => {
    const { audience, speaker, zk, one } = await answered();
    await audience.settle(speaker.remove());
    await audience.until(() => one.part.question === null && one.part.count === null);
    await audience.sleep(5_000);
    expect((await audience.settle(zk.getChildren('/'))).children).toEqual(['zookeeper']);
  });

  it('keeps a znode that a user has put among them', async () => {
    const { audience, speaker, zk } = await answered();
    await audience.settle(zk.create('/tabkeeper-polls/notes'));
    expect(await audience.settle(speaker.remove())).toEqual([
      { path: '/tabkeeper-polls', cause: 'otherZnodes' },
    ]);
    expect((await audience.settle(zk.getChildren('/tabkeeper-polls'))).children).toEqual(['notes']);
  });

  it('neither deletes nor reports a user’s own /hall', async () => {
    const { audience, speaker, zk } = await answered();
    await audience.settle(zk.create('/hall'));
    expect(await audience.settle(speaker.remove())).toEqual([]);
    expect(await audience.settle(zk.exists('/hall'))).not.toBeNull();
  });
});

it('polls do not start below a znode of another format', async () => {
  const audience = await TestAudience.open();
  const [speaker, zk] = await audience.speakerWithClient();
  await audience.settle(zk.create('/tabkeeper-polls', 'Tabkeeper polls 3'));
  await expect(audience.settle(speaker.ask(COLOURS))).rejects.toThrow('other data than polls');
});

it('a second question and a changed answer take no zxid for a refused create', async () => {
  const audience = await TestAudience.open();
  const [speaker, phone] = [await audience.speaker(), await audience.phone(1)];
  await audience.settle(speaker.ask(COLOURS));
  await audience.until(() => phone.part.question !== null);
  phone.part.answer(0);
  await audience.until(() => speaker.counts[0] === 1);
  const before = audience.txnCount;
  phone.part.answer(1);
  await audience.until(() => speaker.counts[1] === 1);
  expect(audience.txnCount - before).toBe(1);
  // The closing, the result, the deletion of the answers, and the next question.
  await end(audience, speaker);
  await audience.settle(speaker.ask(COLOURS));
  expect(audience.txnCount - before).toBe(5);
});

describe('the question who will lead next', () => {
  it.each([
    ['the leader’s page', true],
    ['another page, if the leader has none', false],
  ])('is settled only once, by %s', async (_, hasLeaderPage) => {
    const audience = await TestAudience.open();
    const { leader, epoch } = audience;
    const sids = [1, 2, 3].filter((sid) => hasLeaderPage || sid !== leader);
    const pages = new Map<number, Asker>();
    for (const sid of sids) pages.set(sid, await audience.speaker());
    const [first = expect.fail()] = pages.values();
    await audience.settle(
      first.ask({ ...COLOURS, leaderAfter: { epoch: epoch - 1, sids: [leader] } }),
    );
    await audience.until(() => [...pages.values()].every(({ question }) => question !== null));
    const before = audience.txnCount;
    // A page reports its leader again with every change of the room.
    for (let count = 0; count < 50; count++) {
      for (const [sid, page] of pages) void page.ledBy(leader, epoch, sid);
      await audience.sleep(1);
    }
    expect(first.question?.outcome !== null).toBe(hasLeaderPage);
    await audience.sleep(10_000);
    // The closing, the result, and the deletion of the answers.
    expect([first.question?.outcome?.right, audience.txnCount - before]).toEqual([0, 3]);
  });

  it('names the next leader, even if another has followed it before a page settles it', async () => {
    const audience = await TestAudience.open();
    const page = await audience.speaker();
    await audience.settle(page.ask({ ...COLOURS, leaderAfter: { epoch: 1, sids: [2, 3] } }));
    await audience.until(() => page.question !== null);
    await audience.settle(page.ledBy(3, 2, 1));
    await audience.settle(page.ledBy(2, 3, 1));
    await audience.until(() => page.question?.outcome !== null);
    expect(page.question?.outcome?.right).toBe(1);
  });

  it('gets its result from the next leader, even if the tab that asked has gone', async () => {
    const audience = await TestAudience.open();
    const { leader, epoch } = audience;
    const sids = [1, 2, 3].filter((sid) => sid !== leader);
    const [asks, stays] = [await audience.speaker(), await audience.speaker()];
    const options = sids.map((sid) => `Server ${sid}`);
    await audience.settle(
      asks.ask({ text: 'Who will lead next?', options, leaderAfter: { epoch, sids } }),
    );
    const phone = await audience.phone(1);
    await audience.until(() => phone.part.question !== null && stays.question !== null);
    phone.part.answer(0);
    await audience.until(() => stays.counts[0] === 1);
    await audience.settle(stays.ledBy(leader, epoch, leader));
    expect(stays.question?.outcome).toBeNull();
    asks.stop();
    audience.crash(leader);
    await audience.until(() => audience.leader !== 0 && audience.leader !== leader);
    await audience.settle(stays.ledBy(audience.leader, audience.epoch, audience.leader));
    await audience.until(() => phone.part.question?.outcome !== null);
    const right = sids.indexOf(audience.leader);
    expect(phone.part.question?.outcome).toEqual({ right, counts: [1, 0] });
  });
});

describe('the audience’s counter', () => {
  it('counts every tap once, even if several people tap at the same time', async () => {
    const audience = await TestAudience.open();
    const speaker = await audience.speaker();
    await audience.settle(speaker.open());
    const phones = [await audience.phone(1), await audience.phone(2), await audience.phone(3)];
    await audience.settle(Promise.all([...phones, ...phones].map(({ part }) => part.tap())));
    await audience.until(() => phones.every(({ part }) => part.count === 6));
  });
});

describe('the node of a question', () => {
  it('is read as a valid question, or as none', () => {
    const good = {
      id: 'a'.repeat(32),
      text: 'Who?',
      options: ['One'],
      reader: 'speaker:x',
      leaderAfter: null,
      closing: null,
      outcome: null,
    };
    expect(readQuestion(JSON.stringify(good))).toEqual(good);
    for (const bad of [
      '',
      'null',
      '[]',
      JSON.stringify({ ...good, options: [] }),
      JSON.stringify({ ...good, options: [7] }),
      JSON.stringify({ ...good, text: 'x'.repeat(1_000) }),
      JSON.stringify({ ...good, leaderAfter: {} }),
      JSON.stringify({ ...good, outcome: { right: 3, counts: [1] } }),
    ]) {
      expect(readQuestion(bad), bad).toBeNull();
    }
  });
});
