/** A speaker and phones on real servers in virtual time: who may answer, read and change something. */

import { describe, expect, it, vi } from 'vitest';
import { Op, ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { Answerer, type GivenAnswer } from '../../../../src/room/audience/answerer.ts';
import { Asker, type QuestionDraft } from '../../../../src/room/audience/asker.ts';
import { answersPath, readQuestion } from '../../../../src/room/audience/question.ts';
import { createViewerPolicy } from '../../../../src/room/audience/viewerPolicy.ts';
import { createDemo } from '../../../../src/room/demo/director.ts';
import type { World } from '../../../../src/core/ports/world.ts';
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

class TestHall {
  readonly #ensemble: SimEnsemble;

  readonly #speakers = new Set<string | null>();

  /** Viewers may edit, which is when a poll is least protected. */
  private constructor(seed: number) {
    const policy = createViewerPolicy(() => ({ editors: [1], viewersMayEdit: true }));
    const writePolicy: WritePolicy = ({ client }, write, facts) =>
      policy({ learner: null, client: remoteOf(this.#speakers.has(client) ? 1 : 4) }, write, facts);
    this.#ensemble = new SimEnsemble({ seed, participantCount: 3, config: { writePolicy } });
  }

  static async open(seed = 1): Promise<TestHall> {
    const hall = new TestHall(seed);
    hall.#ensemble.startAll();
    await hall.#ensemble.untilServing();
    return hall;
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
  const hall = await TestHall.open();
  const [speaker, zk] = await hall.speakerWithClient();
  await hall.settle(speaker.ask(COLOURS));
  const [one, two] = [await hall.phone(1), await hall.phone(2)];
  await hall.until(() => one.part.question !== null && two.part.question !== null);
  one.part.answer(1);
  two.part.answer(1);
  await hall.until(() => speaker.counts[1] === 2);
  const { question } = speaker;
  if (question === null) throw new Error('nothing was asked');
  return { hall, speaker, zk, one, two, question };
}

/** Ends the poll, and resolves with its result. */
async function end(hall: TestHall, speaker: Asker): Promise<readonly number[]> {
  await hall.settle(speaker.settle(null));
  await hall.until(() => Boolean(speaker.question?.outcome));
  return speaker.counts;
}

describe('a question to the audience', () => {
  it('accepts one answer from each phone, which may change it until the question closes', async () => {
    const { hall, speaker, one, two } = await answered();
    one.part.answer(0);
    await hall.until(() => speaker.counts.join() === '1,1');
    await hall.settle(speaker.settle(0));
    await hall.until(() => two.part.question?.outcome !== null);
    expect(two.part.question?.outcome).toEqual({ right: 0, counts: [1, 1] });
    two.part.answer(0);
    expect(two.part.own).toEqual({ option: 1, state: 'stored' });
  });

  it('leaves the phones and the other pages when it is cleared', async () => {
    const { hall, speaker, one } = await answered();
    const other = await hall.speaker();
    await hall.settle(speaker.settle(0));
    await hall.until(() => Boolean(speaker.question?.outcome && other.question?.outcome));
    await hall.settle(speaker.clear());
    await hall.until(() => one.part.question === null && other.question === null);
    await hall.settle(speaker.ask(COLOURS));
    await hall.until(() => one.part.question?.outcome === null);
  });

  it('leaves the phones at the first suggestion after its verdict, and not before', async () => {
    const { hall, speaker, one } = await answered();
    const [zk] = await hall.client();
    await hall.settle(createDemo(zk));
    await hall.settle(zk.setData('/demo/step', '1'));
    await hall.settle(speaker.settle(0));
    const late = await hall.phone(3);
    await hall.until(() => [one, late].every(({ part }) => part.question?.outcome?.right === 0));
    await hall.settle(zk.setData('/demo/step', '2'));
    await hall.until(() => [one, late].every(({ part }) => part.question === null));
    expect(speaker.question?.outcome?.right).toBe(0);
  });

  it('is not replaced by an older question that was still being closed', async () => {
    const { hall, speaker } = await answered();
    const [slow, zk] = await hall.speakerWithClient();
    await hall.until(() => slow.counts[1] === 2);
    const getChildren = zk.getChildren.bind(zk);
    let resume = (): void => {};
    const resumed = new Promise<void>((resolve) => (resume = resolve));
    vi.spyOn(zk, 'getChildren').mockImplementationOnce(async (path) => {
      await resumed;
      return getChildren(path);
    });
    const closing = slow.settle(0);
    await hall.until(() => Boolean(speaker.question?.closing));
    await end(hall, speaker);
    await hall.settle(speaker.ask({ ...COLOURS, text: 'And now?' }));
    await hall.until(() => slow.question?.text === 'And now?');
    resume();
    await hall.settle(closing);
    const { data } = await hall.settle(zk.getData('/tabkeeper-polls/question'));
    const stored = readQuestion(new TextDecoder().decode(data ?? new Uint8Array()));
    expect(stored).toMatchObject({ text: 'And now?', outcome: null });
  });

  it('counts an answer given while the same option is being written for the previous question', async () => {
    const { hall, speaker, one } = await answered();
    let resume = (): void => {};
    const resumed = new Promise<void>((resolve) => (resume = resolve));
    vi.spyOn(one.zk, 'addAuth').mockReturnValueOnce(resumed);
    one.part.answer(0);
    await end(hall, speaker);
    await hall.settle(speaker.ask({ ...COLOURS, text: 'And now?' }));
    await hall.until(() =>
      [one.part, speaker].every(({ question }) => question?.text === 'And now?'),
    );
    one.part.answer(0);
    resume();
    await hall.until(() => speaker.counts[0] === 1);
    expect(speaker.counts).toEqual([1, 0]);
  });

  it('hides each answer from other phones, which cannot change or delete it either', async () => {
    const { hall, one, two } = await answered();
    const path = (await hall.settle(one.zk.getEphemerals()))[0]?.replace('-receipt', '');
    if (path === undefined) throw new Error('the first phone has no answer');
    expect(await hall.codeOf(two.zk.getData(path))).toBe(ErrorCode.NoAuth);
    expect(await hall.codeOf(two.zk.getACL(path))).toBe(ErrorCode.NoAuth);
    expect(await hall.codeOf(two.zk.setData(path, '0'))).toBe(ErrorCode.NoAuth);
    expect(await hall.codeOf(two.zk.setACL(path, []))).not.toBe(0);
    expect(await hall.codeOf(two.zk.delete(path))).toBe(ErrorCode.NoAuth);
    expect(await hall.codeOf(two.zk.setData('/tabkeeper-polls/question', 'mine'))).toBe(
      ErrorCode.NoAuth,
    );
    expect(await hall.codeOf(one.zk.getData(path))).toBe(0);
  });

  it('accepts only one answer from a session, with a small ACL', async () => {
    const { hall, two, question } = await answered();
    const [fresh] = await hall.client();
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
      expect(await hall.codeOf(zk.multi(ops))).toBe(ErrorCode.NoAuth);
    }
    expect(await hall.codeOf(fresh.multi(answer()))).toBe(0);
    expect(await hall.codeOf(fresh.delete(`${path}-receipt`))).toBe(ErrorCode.NoAuth);
  });

  it('counts a phone once after its page reloads, and lets it change its answer', async () => {
    const { hall, speaker, one } = await answered();
    one.part.stop();
    const again = await hall.phone(1, one.part.given);
    await hall.until(() => again.part.own?.option === 1);
    again.part.answer(0);
    await hall.until(() => speaker.counts.join() === '1,1');
  });

  it('counts the answers of phones that have left, through a failover and on a page that opens later', async () => {
    const { hall, speaker, one, two } = await answered();
    speaker.stop();
    for (const phone of [one, two]) {
      phone.part.stop();
      await hall.settle(phone.zk.close());
    }
    const { leader } = hall;
    hall.crash(leader);
    // Long enough for the leader to look for empty containers.
    await hall.sleep(130_000);
    const later = await hall.speaker();
    await hall.until(() => later.question !== null);
    expect(await end(hall, later)).toEqual([0, 2]);
  });

  it('leaves no answers in the tree once it has ended', async () => {
    const { hall, speaker, zk } = await answered();
    await end(hall, speaker);
    const { children } = await hall.settle(zk.getChildren('/tabkeeper-polls'));
    expect(children.toSorted()).toEqual(['counter', 'question']);
  });

  it('is not replaced from a second tab while it is open', async () => {
    const { hall, speaker } = await answered();
    const second = await hall.speaker();
    await expect(hall.settle(second.ask(COLOURS))).rejects.toThrow('Another poll is open');
    expect(await end(hall, speaker)).toEqual([0, 2]);
  });

  it.each(['the first', 'a later'])(
    'is asked by only one of two tabs that ask %s one at once',
    async (which) => {
      const hall = await TestHall.open();
      const pages = [await hall.speaker(), await hall.speaker()] as const;
      if (which === 'a later') {
        await hall.settle(pages[0].ask(COLOURS));
        await hall.until(() => pages[0].question !== null);
        await end(hall, pages[0]);
        await hall.until(() => Boolean(pages[1].question?.outcome));
      }
      const results = await hall.settle(Promise.allSettled(pages.map((page) => page.ask(COLOURS))));
      expect(results.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected']);
    },
  );
});

describe('a phone’s answer', () => {
  it('is unconfirmed without a quorum, and stored once it is acknowledged', async () => {
    const { hall, speaker, one } = await answered();
    await hall.until(() => one.part.own?.state === 'stored');
    hall.crash(hall.leader);
    one.part.answer(0);
    expect(one.part.own).toEqual({ option: 0, state: 'unconfirmed' });
    await hall.until(() => one.part.own?.state === 'stored');
    expect(await end(hall, speaker)).toEqual([1, 1]);
  });

  it.each(Array.from({ length: sampleSize(25, 500) }, (_, index) => TEST_SEED + index))(
    'is in the result if it is called stored, whenever the poll ends (seed %i)',
    async (seed) => {
      const hall = await TestHall.open(seed);
      const [draws, speaker] = [testRandom(seed).bytes(64).values(), await hall.speaker()];
      const draw = (count: number): number => (draws.next().value ?? 0) % count;
      await hall.settle(speaker.ask(COLOURS));
      const phones: Answerer[] = [];
      while (phones.length < 6) phones.push((await hall.phone(phones.length + 1)).part);
      await hall.until(() => phones.every(({ question }) => question !== null));
      const [endStep, crashStep] = [draw(12), draw(36)];
      let ending: Promise<unknown> = Promise.resolve();
      for (let step = 0; step < 12; step++) {
        phones[draw(6)]?.answer(draw(2));
        if (step === endStep) ending = speaker.settle(0).catch((error: unknown) => error);
        if (step === crashStep) hall.crash(hall.leader);
        await hall.sleep(draw(4));
      }
      // The speaker presses the button again after an error.
      if ((await hall.settle(ending)) !== undefined) await hall.settle(speaker.settle(0));
      await hall.until(() => phones.every(({ question }) => Boolean(question?.outcome)));
      await hall.sleep(3_000);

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
    const { hall, question } = await answered();
    const [filler] = await hall.client();
    const acl = [{ perms: Perms.READ, id: { scheme: 'digest', id: question.reader } }];
    const path = `${answersPath(question)}/${'0'.repeat(32)}`;
    const receipt = Op.create(`${path}-receipt`, '', { mode: CreateMode.EPHEMERAL, acl });
    await hall.settle(filler.multi([receipt]));
    const { zk, part } = await hall.phone(3);
    const exists = zk.exists.bind(zk);
    vi.spyOn(zk, 'exists').mockImplementation(async (...args) => {
      const stat = await exists(...args);
      return stat && { ...stat, numChildren: stat.numChildren + 1_994 };
    });
    await hall.until(() => part.question !== null);
    part.answer(0);
    await hall.until(() => part.own?.state !== 'unconfirmed');
    expect(part.own?.state).toBe('full');
  });

  it('is written again if the answers were deleted while the poll was open', async () => {
    const { hall, speaker, zk, question } = await answered();
    const parent = answersPath(question);
    const { children } = await hall.settle(zk.getChildren(parent));
    const paths = [...children.map((name) => `${parent}/${name}`), parent];
    await hall.settle(zk.multi(paths.map((path) => Op.delete(path))));
    await hall.sleep(2_000);
    expect((await hall.settle(zk.getChildren(parent))).children).toHaveLength(4);
    expect(await end(hall, speaker)).toEqual([0, 2]);
  });
});

it('a poll is ended by another page if the page that started to end it has gone', async () => {
  const { hall, speaker, zk, one } = await answered();
  await hall.speaker();
  vi.spyOn(zk, 'getChildren').mockReturnValue(new Promise(() => {}));
  void speaker.settle(1);
  await hall.until(() => Boolean(one.part.question?.outcome));
  expect(one.part.question?.outcome).toEqual({ right: 1, counts: [0, 2] });
});

describe('in a restored room', () => {
  async function answerIn(hall: TestHall, speaker: Asker): Promise<readonly number[]> {
    const { part } = await hall.phone(3);
    await hall.until(() => speaker.question?.outcome === null);
    await hall.until(() => part.question?.id === speaker.question?.id);
    part.answer(0);
    await hall.until(() => part.own?.state === 'stored');
    return end(hall, speaker);
  }

  async function restore(hall: TestHall, old: Asker, ...phones: readonly Phone[]) {
    for (const part of [old, ...phones.map(({ part }) => part)]) part.stop();
    return hall.speakerWithClient(RESTORED);
  }

  it('a new poll works', async () => {
    const { hall, speaker: old, one, two } = await answered();
    await end(hall, old);
    const [speaker] = await restore(hall, old, one, two);
    await hall.settle(speaker.ask(COLOURS));
    expect(await answerIn(hall, speaker)).toEqual([1, 0]);
  });

  it('an open poll is asked again, and its unreadable answers go when it ends', async () => {
    const { hall, speaker: old, one, two } = await answered();
    const [speaker, zk] = await restore(hall, old, one, two);
    expect(await answerIn(hall, speaker)).toEqual([1, 0]);
    expect(speaker.question).toMatchObject({ text: COLOURS.text, isRepeated: true });
    const { children } = await hall.settle(zk.getChildren('/tabkeeper-polls'));
    expect(children.toSorted()).toEqual(['counter', 'question']);
  });

  it('an open question about the old room’s next leader leaves the phones', async () => {
    const hall = await TestHall.open();
    const [old, { part }] = [await hall.speaker(), await hall.phone(1)];
    await hall.settle(old.ask({ ...COLOURS, leaderAfter: { epoch: 1, sids: [1, 2] } }));
    await hall.until(() => part.question !== null);
    await restore(hall, old);
    await hall.until(() => part.question === null);
  });

  it.each([
    ['of the same room are removed too', SECRET, false],
    ['of a backup stay, since their ACL names the old room', RESTORED, true],
  ])('polls work beside those of 2.0.0, which %s', async (_, secret, stays) => {
    const { hall, speaker: old, zk, one, two, question } = await answered();
    const withAnyone = (perms: number) => ({
      acl: [
        { perms: Perms.ALL, id: { scheme: 'digest', id: question.reader } },
        { perms, id: { scheme: 'world', id: 'anyone' } },
      ],
    });
    const answers = `/hall/answers-${question.id}`;
    await hall.settle(old.remove());
    await hall.settle(
      zk.multi([
        Op.create('/hall', '', withAnyone(Perms.READ)),
        Op.create('/hall/counter', '', withAnyone(Perms.READ | Perms.WRITE)),
        Op.create('/hall/question', JSON.stringify(question), withAnyone(Perms.READ)),
        Op.create(answers, '', withAnyone(Perms.CREATE)),
        Op.create(`${answers}/${'0'.repeat(32)}`, '1', withAnyone(0)),
      ]),
    );
    for (const part of [old, one.part, two.part]) part.stop();
    const [speaker] = await hall.speakerWithClient(secret);
    await hall.settle(speaker.ask(COLOURS));
    expect(await answerIn(hall, speaker)).toEqual([1, 0]);
    expect(await hall.settle(speaker.remove())).toEqual(
      stays ? [{ path: '/hall', cause: 'otherRoom' }] : [],
    );
    const { children } = await hall.settle(zk.getChildren('/'));
    expect(children.toSorted()).toEqual(stays ? ['hall', 'zookeeper'] : ['zookeeper']);
  });
});

describe('removing the polls', () => {
  it('deletes their znodes, even during a poll, and the phones show nothing of them', async () => {
    const { hall, speaker, zk, one } = await answered();
    await hall.settle(speaker.remove());
    await hall.until(() => one.part.question === null && one.part.count === null);
    await hall.sleep(5_000);
    expect((await hall.settle(zk.getChildren('/'))).children).toEqual(['zookeeper']);
  });

  it('keeps a znode that a user has put among them', async () => {
    const { hall, speaker, zk } = await answered();
    await hall.settle(zk.create('/tabkeeper-polls/notes'));
    expect(await hall.settle(speaker.remove())).toEqual([
      { path: '/tabkeeper-polls', cause: 'otherZnodes' },
    ]);
    expect((await hall.settle(zk.getChildren('/tabkeeper-polls'))).children).toEqual(['notes']);
  });

  it('neither deletes nor reports a user’s own /hall', async () => {
    const { hall, speaker, zk } = await answered();
    await hall.settle(zk.create('/hall'));
    expect(await hall.settle(speaker.remove())).toEqual([]);
    expect(await hall.settle(zk.exists('/hall'))).not.toBeNull();
  });
});

it('polls do not start below a znode of another format', async () => {
  const hall = await TestHall.open();
  const [speaker, zk] = await hall.speakerWithClient();
  await hall.settle(zk.create('/tabkeeper-polls', 'Tabkeeper polls 3'));
  await expect(hall.settle(speaker.ask(COLOURS))).rejects.toThrow('other data than polls');
});

it('a second question and a changed answer take no zxid for a refused create', async () => {
  const hall = await TestHall.open();
  const [speaker, phone] = [await hall.speaker(), await hall.phone(1)];
  await hall.settle(speaker.ask(COLOURS));
  await hall.until(() => phone.part.question !== null);
  phone.part.answer(0);
  await hall.until(() => speaker.counts[0] === 1);
  const before = hall.txnCount;
  phone.part.answer(1);
  await hall.until(() => speaker.counts[1] === 1);
  expect(hall.txnCount - before).toBe(1);
  // The closing, the result, the deletion of the answers, and the next question.
  await end(hall, speaker);
  await hall.settle(speaker.ask(COLOURS));
  expect(hall.txnCount - before).toBe(5);
});

describe('the question who will lead next', () => {
  it.each([
    ['the leader’s page', true],
    ['another page, if the leader has none', false],
  ])('is settled only once, by %s', async (_, hasLeaderPage) => {
    const hall = await TestHall.open();
    const { leader, epoch } = hall;
    const sids = [1, 2, 3].filter((sid) => hasLeaderPage || sid !== leader);
    const pages = new Map<number, Asker>();
    for (const sid of sids) pages.set(sid, await hall.speaker());
    const [first = expect.fail()] = pages.values();
    await hall.settle(first.ask({ ...COLOURS, leaderAfter: { epoch: epoch - 1, sids: [leader] } }));
    await hall.until(() => [...pages.values()].every(({ question }) => question !== null));
    const before = hall.txnCount;
    // A page reports its leader again with every change of the room.
    for (let count = 0; count < 50; count++) {
      for (const [sid, page] of pages) void page.ledBy(leader, epoch, sid);
      await hall.sleep(1);
    }
    expect(first.question?.outcome !== null).toBe(hasLeaderPage);
    await hall.sleep(10_000);
    // The closing, the result, and the deletion of the answers.
    expect([first.question?.outcome?.right, hall.txnCount - before]).toEqual([0, 3]);
  });

  it('names the next leader, even if another has followed it before a page settles it', async () => {
    const hall = await TestHall.open();
    const page = await hall.speaker();
    await hall.settle(page.ask({ ...COLOURS, leaderAfter: { epoch: 1, sids: [2, 3] } }));
    await hall.until(() => page.question !== null);
    await hall.settle(page.ledBy(3, 2, 1));
    await hall.settle(page.ledBy(2, 3, 1));
    await hall.until(() => page.question?.outcome !== null);
    expect(page.question?.outcome?.right).toBe(1);
  });

  it('gets its result from the next leader, even if the tab that asked has gone', async () => {
    const hall = await TestHall.open();
    const { leader, epoch } = hall;
    const sids = [1, 2, 3].filter((sid) => sid !== leader);
    const [asks, stays] = [await hall.speaker(), await hall.speaker()];
    const options = sids.map((sid) => `Server ${sid}`);
    await hall.settle(
      asks.ask({ text: 'Who will lead next?', options, leaderAfter: { epoch, sids } }),
    );
    const phone = await hall.phone(1);
    await hall.until(() => phone.part.question !== null && stays.question !== null);
    phone.part.answer(0);
    await hall.until(() => stays.counts[0] === 1);
    await hall.settle(stays.ledBy(leader, epoch, leader));
    expect(stays.question?.outcome).toBeNull();
    asks.stop();
    hall.crash(leader);
    await hall.until(() => hall.leader !== 0 && hall.leader !== leader);
    await hall.settle(stays.ledBy(hall.leader, hall.epoch, hall.leader));
    await hall.until(() => phone.part.question?.outcome !== null);
    const right = sids.indexOf(hall.leader);
    expect(phone.part.question?.outcome).toEqual({ right, counts: [1, 0] });
  });
});

describe('the audience’s counter', () => {
  it('counts every tap once, even if several people tap at the same time', async () => {
    const hall = await TestHall.open();
    const speaker = await hall.speaker();
    await hall.settle(speaker.open());
    const phones = [await hall.phone(1), await hall.phone(2), await hall.phone(3)];
    await hall.settle(Promise.all([...phones, ...phones].map(({ part }) => part.tap())));
    await hall.until(() => phones.every(({ part }) => part.count === 6));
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
