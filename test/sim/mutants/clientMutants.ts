/** Mutants that clients can observe, in replies, watches, sessions and ephemeral znodes. See `mutants.ts`. */

import type { Mutant } from './mutant.ts';

export const CLIENT_MUTANTS: readonly Mutant[] = [
  {
    name: 'a read-only server acknowledges a write',
    file: 'core/quorum/readOnly/readOnlyRequestProcessor.ts',
    from: 'if (needsLeader(type)) this.#reply(request, ErrorCode.NotReadOnly);',
    to: 'if (needsLeader(type)) this.#reply(request, ErrorCode.Ok);',
  },
  {
    name: 'a server stays read-only after the election',
    file: 'core/quorum/quorumPeer.ts',
    from: 'this.#readOnlyMode.stop(result);',
    to: '',
  },
  {
    name: 'a write is answered before it is committed',
    file: 'core/quorum/commitProcessor.ts',
    from: 'return request.type === OpCode.sync ? this.#matchSyncs : isQuorumType(request.type);',
    to: 'return request.type === OpCode.sync && this.#matchSyncs;',
  },
  {
    name: 'a read overtakes the write before it',
    file: 'core/quorum/commitProcessor.ts',
    from: 'if (waiting !== undefined) this.#enqueue(waiting, request);',
    to: 'if (waiting !== undefined && isQuorumType(request.type)) this.#enqueue(waiting, request);',
  },
  {
    name: 'a follower answers sync without asking the leader',
    file: 'core/quorum/learner/learnerZooKeeperServer.ts',
    from: 'new CommitProcessor(final, true,',
    to: 'new CommitProcessor(final, false,',
    also: [
      {
        file: 'core/quorum/learner/learnerZooKeeperServer.ts',
        from: 'answered: () => void = () => this.#commitProcessor?.commit(request),',
        to: 'answered: () => void = () => {},',
      },
    ],
  },
  {
    name: 'a watch event is sent after the reply',
    file: 'core/server/serverCnxn.ts',
    from: '  process(event: ServerWatchedEvent): void {\n',
    to: '  process(event: ServerWatchedEvent): void {\n    if (!this.late) { this.late = true; this.#factory.world.clock.soon(() => { this.process(event); this.late = false; }); return; }\n',
  },
  {
    name: 'a one-time watch fires again',
    file: 'core/tree/watchManager.ts',
    from: 'modes & ~WatcherMode.STANDARD',
    to: 'modes',
  },
  {
    name: 'a reconnecting client misses a data change',
    file: 'core/tree/treeWatches.ts',
    from: 'else if (node.mzxid > watches.relativeZxid) notify(EventType.NodeDataChanged, path, node);',
    to: '',
  },
  {
    name: 'a reconnecting client misses the creation of a watched znode',
    file: 'core/tree/treeWatches.ts',
    from: 'if (node !== null) notify(EventType.NodeCreated, path, node);\n      else this.addDataWatch(path, watcher);',
    to: 'this.addDataWatch(path, watcher);',
  },
  {
    name: 'the expected version of a write is ignored',
    file: 'core/server/txnPreparation.ts',
    from: 'if (expected !== -1 && expected !== current)',
    to: 'if (expected < -1)',
  },
  {
    name: 'sequence numbers use the child count instead of cversion',
    file: 'core/server/txnPreparation.ts',
    from: 'sequentialPath(body.path, parent.stat.cversion)',
    to: 'sequentialPath(body.path, parent.childCount)',
  },
  {
    name: 'ephemeral znodes are created as persistent',
    file: 'core/server/txnPreparation.ts',
    from: 'return { type, ...node, ephemeral: isEphemeral(mode) };',
    to: 'return { type, ...node, ephemeral: false };',
    also: [
      {
        file: 'core/server/txnPreparation.ts',
        from: 'stat: newStat(stamp, ownerOf(type, mode, ttl, request)),',
        to: 'stat: newStat(stamp, 0n),',
      },
    ],
  },
  {
    name: 'closing a session misses its pending ephemeral znodes',
    file: 'core/server/txnPreparation.ts',
    from: 'else if (change.stat.ephemeralOwner === request.sessionId) paths.add(change.path);',
    to: '',
  },
  {
    name: 'a closing session can still write',
    file: 'core/server/sessionTrackerImpl.ts',
    from: 'if (session.closing) throw refusal(ErrorCode.SessionExpired);',
    to: '',
  },
  {
    name: 'a session that moves to a follower keeps its old owner',
    file: 'core/quorum/leader/leader.ts',
    from: 'if (valid) this.#zk.setOwner(sessionId, handler);',
    to: '',
  },
  {
    name: 'a moved session can still write through its old server',
    file: 'core/server/sessionTrackerImpl.ts',
    from: 'else if (session.owner !== owner) throw refusal(ErrorCode.SessionMoved);',
    to: '',
  },
  {
    name: 'two servers generate the same session ids',
    file: 'core/server/sessionTrackerImpl.ts',
    from: 'timePart | (serverId << 56n)',
    to: 'timePart',
  },
  {
    name: 'a learner does not report active sessions to the leader',
    file: 'core/quorum/learner/learner.ts',
    from: 'encodeSessionTouches(this.zk.takeTouches())',
    to: 'encodeSessionTouches([])',
  },
  {
    name: 'sessions expire after a quarter of their timeout',
    file: 'core/server/expiryQueue.ts',
    from: 'const expiryMs = this.#roundUp(this.#clock.now() + timeoutMs);',
    to: 'const expiryMs = this.#roundUp(this.#clock.now() + timeoutMs / 4);',
  },
  {
    name: 'sessions expire after four times their timeout',
    file: 'core/server/expiryQueue.ts',
    from: 'const expiryMs = this.#roundUp(this.#clock.now() + timeoutMs);',
    to: 'const expiryMs = this.#roundUp(this.#clock.now() + timeoutMs * 4);',
  },
  {
    name: 'a deletion is reported as a data change',
    file: 'core/tree/treeWatches.ts',
    from: 'const deleted = eventOf(EventType.NodeDeleted, node, causedBy);',
    to: 'const deleted = eventOf(EventType.NodeDataChanged, node, causedBy);',
  },
  {
    name: 'a failed multi is not rolled back',
    file: 'core/server/prepRequestProcessor.ts',
    from: '        request.error = error;\n        this.#server.outstandingChanges.rollback(stamp.zxid);\n',
    to: '        request.error = error;\n',
  },
  {
    name: 'a container with children is deleted',
    file: 'core/server/containerManager.ts',
    from: 'node !== null && node.childCount === 0 && isDue(node)',
    to: 'node !== null && isDue(node)',
    // Removes a second safeguard: the znode is checked again when the delete is prepared.
    also: [
      {
        file: 'core/server/txnPreparation.ts',
        from: `if (node.childCount > 0) throw refusal(ErrorCode.NotEmpty, path);
    const type`,
        to: 'const type',
      },
    ],
  },
  {
    name: 'a container is deleted before it has had children',
    file: 'core/server/containerManager.ts',
    from: 'node.cversion > 0',
    to: 'node.cversion >= 0',
  },
  {
    name: 'a TTL znode is deleted before it expires',
    file: 'core/server/containerManager.ts',
    from: 'isOlder(node, Number(ttlOfEphemeralOwner(node.ephemeralOwner)))',
    to: 'node !== null',
  },
  {
    name: 'sync does not wait for outstanding proposals',
    file: 'core/quorum/leader/broadcast.ts',
    from: 'if (this.#outstanding.length === 0) {\n      send();',
    to: 'if (this.#outstanding.length >= 0) {\n      send();',
  },
  {
    name: 'outstanding changes are dropped one transaction early',
    file: 'core/server/outstandingChanges.ts',
    from: 'record.zxid > zxid) break;',
    to: 'record.zxid > zxid + 1n) break;',
  },
  {
    name: 'a watch is set for a closed connection',
    file: 'core/server/finalRequestProcessor.ts',
    from: 'if (result === null && !cnxn.isOpen) return',
    to: 'if (result === null && cnxn.sessionId < 0n && !cnxn.isOpen) return',
    isSafe: true,
  },
  {
    name: 'the requested session timeout is not clamped',
    file: 'core/server/zooKeeperServer.ts',
    from: 'cnxn.setSessionTimeout(this.clampTimeout(request.timeOut));',
    to: 'cnxn.setSessionTimeout(request.timeOut);',
  },
];
