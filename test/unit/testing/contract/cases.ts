/**
 * What events and failpoints mean, for `Ensemble`, `TabEnsemble` and `tabkeeper ensemble` over HTTP. Each case gets three
 * serving voters with the topics `packet` and `txn`, and may find znodes of earlier cases.
 */

import assert from 'node:assert/strict';
import { connect, ErrorCode, Op, type ZooKeeper } from '../../../../src/platform/node/client.ts';

export const TOPICS = ['packet', 'txn'] as const;

type Fields = Readonly<Record<string, unknown>>;
type Maybe<T> = T | Promise<T>;

export interface Armed {
  reached(options?: { timeout: number }): Promise<unknown>;
  disarm(): Promise<void>;
}

/** Servers are ids. Zxids may be bigints or text. */
export interface Subject {
  leader(): Promise<number>;
  followers(): Promise<readonly number[]>;
  waitForQuorum(): Promise<void>;
  connect(server?: number): Promise<ZooKeeper>;
  fault(line: string): Promise<void>;
  events(name: string, filter?: Fields): Maybe<readonly Fields[]>;
  waitForEvent(name: string, filter?: Fields, options?: { timeout: number }): Promise<Fields>;
  clearEvents(): Maybe<void>;
  failpoint(server: number, step: string, options?: Fields): Promise<Armed>;
  lose(method: 'loseReply' | 'loseRequest', options?: Fields): Promise<Armed>;
  connectStringFor(name: string, options?: Fields): Promise<string>;
  note(client: string, text: string): Maybe<void>;
  /** With all steps. */
  report(): Maybe<string>;
}

/** A session id may be a bigint or text. */
async function reach(loss: Armed): Promise<Fields> {
  const { sessionId, ...write } = (await loss.reached()) as Fields;
  return { ...write, sessionId: BigInt(String(sessionId)) };
}

const BRIEFLY = { timeout: 200 };
const LOST = { code: ErrorCode.ConnectionLoss };

/** Replaces the leader, so that the events are those of one election. */
async function elect(subject: Subject) {
  const former = await subject.leader();
  await subject.clearEvents();
  await subject.fault(`crash ${former}`);
  const [follower = 0] = await subject.followers();
  return { former, leader: await subject.leader(), follower };
}

export const CASES: Readonly<Record<string, (subject: Subject) => Promise<void>>> = {
  'a filter takes nested fields and a zxid as text, and matches arrays exactly': async (
    subject,
  ) => {
    const { leader, follower } = await elect(subject);
    const servers = async (name: string, filter: Fields): Promise<readonly unknown[]> => [
      ...new Set((await subject.events(name, filter)).map(({ server }) => server)),
    ];
    const leading = { state: 'LEADING' };
    assert.deepEqual(await servers('peer.state', { ...leading, cause: { kind: 'elected' } }), [
      leader,
    ]);
    assert.deepEqual(await servers('peer.state', { ...leading, 'cause.vote.leader': leader }), [
      leader,
    ]);
    assert.deepEqual(await servers('election.decided', { vote: { leader: follower } }), []);

    const { supporters } = await subject.waitForEvent('zab.established');
    assert.deepEqual(await servers('zab.established', { supporters }), [leader]);
    assert.deepEqual(await servers('zab.established', { supporters: [leader] }), []);

    await (await subject.connect(leader)).create('/filtered');
    const { zxid } = await subject.waitForEvent('txn.proposed', { paths: ['/filtered'] });
    const text = `0x${BigInt(String(zxid)).toString(16)}`;
    assert.deepEqual(await servers('txn.committed', { zxid: text }), [leader]);
    await subject.waitForEvent('txn.applied', { zxid, server: follower });
  },

  'a first packet names its peer': async (subject) => {
    const { leader, follower } = await elect(subject);
    const first = await subject.events('packet.received', { packet: 'FOLLOWERINFO' });
    assert.deepEqual(
      [...new Set(first.map(({ server, peer }) => `${String(peer)} to ${String(server)}`))],
      [`${follower} to ${leader}`],
    );
  },

  'a filter that no event can pass is refused': async (subject) => {
    const mistakes: readonly (readonly [string, Fields, RegExp])[] = [
      ['zab.syncChosen', { lerner: 1 }, /zab.syncChosen has no field "lerner"; it has .*learner/],
      ['zab.syncChosen', { sync: 'snap' }, /sync must be one of DIFF, TRUNC, TRUNC\+DIFF, SNAP/],
      ['peer.state', { cause: { knid: 'elected' } }, /cause has no field "knid"/],
      ['peer.state', { 'cause.kind': 'started', 'cause.leader': 1 }, /no field "leader"/],
      ['peer.state', { cause: 'elected' }, /cause must be an object/],
      ['packet.sent', { packet: 'PROPOSE' }, /packet must be one of REQUEST, PROPOSAL/],
      ['txn.committed', { zxid: 'latest' }, /zxid must be a bigint or text/],
      ['txn.committed', { server: 'leader' }, /server must be a server/],
      ['zab.sync', {}, /there is no event "zab.sync"; try zab.learnerRegistered/],
      ['request.received', {}, /recorded only/],
    ];
    for (const [name, filter, message] of mistakes) {
      await assert.rejects(async () => subject.events(name, filter), message);
      await assert.rejects(subject.waitForEvent(name, filter), message);
    }
  },

  'a wait finds a past event until the events are cleared, and its timeout shows the nearest misses':
    async (subject) => {
      const { leader, follower } = await elect(subject);
      const wanted = { learner: follower, sync: 'TRUNC' };
      await assert.rejects(
        subject.waitForEvent('zab.syncChosen', wanted, BRIEFLY),
        new RegExp(
          `out after 200 ms while waiting for the event zab.syncChosen with { learner: ${follower}, sync: 'TRUNC' }.*\\nThe nearest of \\d with that name:\\n  { server: ${leader}, learner: ${follower}, sync: '(DIFF|SNAP|TRUNC.DIFF)' }`,
        ),
      );
      assert.equal((await subject.waitForEvent('zab.established', {}, BRIEFLY))['server'], leader);
      await subject.clearEvents();
      await assert.rejects(
        subject.waitForEvent('zab.established', {}, BRIEFLY),
        /There was no zab/,
      );
    },

  'a crash at a failpoint is known before its effects, and the client can go on writing': async (
    subject,
  ) => {
    const former = await subject.leader();
    const [zk, pinned] = [await subject.connect(), await subject.connect(former)];
    const failpoint = await subject.failpoint(former, 'beforeCommit');
    await assert.rejects(pinned.create('/order'), LOST);
    assert.notEqual(await subject.leader(), former);
    await failpoint.reached();
    await subject.waitForQuorum();
    await zk.create('/order/next');
  },

  'a failpoint with a path lets other writes pass': async (subject) => {
    const leader = await subject.leader();
    const [follower = 0] = await subject.followers();
    const zk = await subject.connect(leader);
    await zk.create('/jobs');
    const options = { path: '/jobs/n-' };
    const atLeader = await subject.failpoint(leader, 'beforeCommit', options);
    const atFollower = await subject.failpoint(follower, 'afterAck', { path: '/jobs/n' });
    await zk.create('/jobs/n-x');
    await zk.multi([Op.check('/jobs/n-x', 0), Op.setData('/jobs', '')]);
    await assert.rejects(zk.multi([Op.create('/jobs/n-'), Op.check('/jobs', 7)]), {
      code: ErrorCode.BadVersion,
    });
    await (await subject.connect(follower)).sync();
    await assert.rejects(atFollower.reached(BRIEFLY), /during a write to \/jobs\/n\./);

    await zk.multi([Op.create('/jobs/other'), Op.create('/jobs/n')]);
    await atFollower.reached();
    await assert.rejects(zk.create('/jobs/n-', '', { mode: 2 }), LOST);
    await atLeader.reached();
  },

  'a failpoint that is disarmed or replaced never fires': async (subject) => {
    const leader = await subject.leader();
    const replaced = await subject.failpoint(leader, 'afterProposal');
    const disarmed = await subject.failpoint(leader, 'beforeCommit');
    await replaced.disarm();
    await assert.rejects(disarmed.reached(BRIEFLY), /Only the leader reaches beforeCommit/);
    await disarmed.disarm();
    assert.equal(await (await subject.connect(leader)).create('/passed'), '/passed');
    for (const each of [replaced, disarmed]) {
      await assert.rejects(each.reached(), /was disarmed or replaced/);
    }
  },

  'a failpoint on a server that is down applies to its next start': async (subject) => {
    const [server = 0] = await subject.followers();
    await subject.fault(`crash ${server}`);
    const failpoint = await subject.failpoint(server, 'afterNewLeaderAck');
    await subject.fault(`start ${server}`);
    await failpoint.reached();
    await failpoint.disarm();
    await failpoint.reached();
    assert.ok(!(await subject.followers()).includes(server));
  },

  'a lost reply follows a write that was applied, once, also for a later session': async (
    subject,
  ) => {
    const lost = await subject.lose('loseReply', { path: '/replied/n-' });
    const zk = await subject.connect();
    const create = (): Promise<string> => zk.create('/replied/n-', '', { mode: 2 });
    await assert.rejects(create(), { code: ErrorCode.NoNode });
    await zk.create('/replied');
    await assert.rejects(zk.multi([Op.create('/replied/n-'), Op.check('/replied', 7)]), {
      code: ErrorCode.BadVersion,
    });
    await assert.rejects(lost.reached(BRIEFLY), /Only a successful write/);
    const [before, struck, after] = [
      zk.setData('/replied', ''),
      create(),
      zk.create('/replied/later'),
    ];
    await Promise.all([before, assert.rejects(struck, LOST), assert.rejects(after, LOST)]);
    await lost.reached();
    await create();
    assert.deepEqual((await zk.getChildren('/replied')).children.toSorted(), [
      'n-0000000000',
      'n-0000000001',
    ]);
  },

  'a lost request reaches no server, once': async (subject) => {
    const zk = await subject.connect();
    const lost = await subject.lose('loseRequest', { path: '/requested' });
    const [before, struck] = [zk.create('/unrelated'), zk.create('/requested')];
    await Promise.all([before, assert.rejects(struck, LOST)]);
    await lost.reached();
    assert.equal(await zk.create('/requested'), '/requested');
  },

  'a loss for one kind of write to a path’s children spares the others, and returns its write':
    async (subject) => {
      await using zk = await connect(await subject.connectStringFor('locker'));
      const who = { client: 'locker', sessionId: zk.sessionId };
      const lost = await subject.lose('loseReply', { childrenOf: '/lock', op: 'create' });
      await zk.create('/lock');
      await zk.setData('/lock', '');
      await zk.create('/locked');
      await assert.rejects(lost.reached(BRIEFLY), /Only a successful create of a child/);
      await assert.rejects(zk.create('/lock/n-', '', { mode: 2 }), LOST);
      assert.deepEqual(await reach(lost), { op: 'create', path: '/lock/n-0000000000', ...who });

      const inMulti = await subject.lose('loseRequest', { childrenOf: '/lock', op: 'delete' });
      await zk.create('/lock/a');
      await zk.create('/lock/a/b');
      await zk.delete('/lock/a/b');
      await assert.rejects(zk.multi([Op.setData('/lock', ''), Op.delete('/lock/a')]), LOST);
      assert.deepEqual(await reach(inMulti), { op: 'multi', path: '/lock/a', ...who });

      const multi = await subject.lose('loseRequest', { op: 'multi' });
      await zk.setData('/lock', '');
      await assert.rejects(zk.multi([Op.check('/lock/a', 0), Op.setData('/lock', '')]), LOST);
      assert.deepEqual(await reach(multi), { op: 'multi', path: '/lock', ...who });
    },

  'a note stands among its client’s steps, also before it has a session': async (subject) => {
    const hosts = await subject.connectStringFor('payer');
    await subject.note('payer', 'is starting');
    await using zk = await connect(hosts);
    await zk.create('/invoice');
    await subject.note('payer', 'paid invoice 7');
    await zk.delete('/invoice');
    const steps = [...(await subject.report()).matchAll(/ s +payer +([^(\n]*)/g)];
    assert.deepEqual(
      steps.map(([, step]) => step?.trim()),
      [
        'noted: is starting',
        'opened a session',
        'create /invoice',
        'noted: paid invoice 7',
        'delete /invoice',
      ],
    );
    await assert.rejects(async () => subject.note('payee', 'x'), /No client is named "payee"/);
    for (const text of ['', 'x'.repeat(501)])
      await assert.rejects(async () => subject.note('payer', text), /1 to 500 characters/);
  },

  'a named client keeps to its server, which the report names for a stale read': async (
    subject,
  ) => {
    const leader = await subject.leader();
    const [server = 0] = await subject.followers();
    const writer = await subject.connect(leader);
    await writer.create('/pinned');
    const hosts = await subject.connectStringFor('reader', { server });
    assert.ok(!hosts.includes(','));
    await using reader = await connect(hosts);
    await subject.fault(`hold ${leader} > ${server}`);
    await writer.setData('/pinned', '');
    await reader.getData('/pinned');
    await subject.fault('heal');
    const stale = `reader +getData /pinned: version 0 \\(stale: server ${server} lacked`;
    assert.match(await subject.report(), new RegExp(`setData /pinned: version 1[^]*${stale}`));
    await assert.rejects(subject.connectStringFor('reader', { server: 9 }), /1, 2, 3/);
    await assert.rejects(subject.connectStringFor('reader', { sever: 1 }), /no option "sever"/);
  },

  'a loss that is disarmed or wrong never happens': async (subject) => {
    await assert.rejects(
      subject.lose('loseReply', { paht: '/a' }),
      /no option "paht"; its options are path/,
    );
    await assert.rejects(subject.lose('loseRequest', { path: 'a' }), /must start with \//);
    await assert.rejects(subject.lose('loseReply', { op: 'getData' }), /one of create, delete/);
    await assert.rejects(subject.lose('loseReply', { childrenOf: 'a' }), /must start with \//);
    await assert.rejects(subject.lose('loseReply', { path: '/', childrenOf: '/' }), /not both/);
    const lost = await subject.lose('loseReply');
    const waiting = assert.rejects(lost.reached(), /was disarmed/);
    await lost.disarm();
    await waiting;
    await (await subject.connect()).create('/kept');
  },

  'a wrong failpoint is refused': async (subject) => {
    await assert.rejects(subject.failpoint(1, 'beforeLunch'), /there are beforeNewVote,/);
    await assert.rejects(subject.failpoint(9, 'afterAck'), /1, 2, 3/);
    await assert.rejects(subject.failpoint(1, 'afterAck', { path: 'a' }), /must start with \//);
    await assert.rejects(
      subject.failpoint(1, 'afterAck', { paht: '/a' }),
      /no option "paht"; its options are path/,
    );
    await assert.rejects(subject.failpoint(1, 'afterElection', { path: '/a' }), /takes no path/);
  },

  'a leader that a full disk has stopped does not fail the waits': async (subject) => {
    const former = await subject.leader();
    const zk = await subject.connect(former);
    await subject.clearEvents();
    await subject.fault(`disk ${former} full`);
    // The followers may commit it without the leader's disk.
    const write = Promise.allSettled([zk.create('/full')]);
    await subject.waitForEvent('peer.stopped', { server: former, cause: 'disk' });
    const { server } = await subject.waitForEvent('zab.established');
    assert.equal(await subject.leader(), server);
    await write;
  },
};
