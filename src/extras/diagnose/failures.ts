/**
 * A table of common failures, with their log messages in ZooKeeper 3.4 to 3.10, their causes and
 * their remedies. The first matching row wins, and fallback rows are tried last. Failures that take
 * several logs or a timeline to detect, such as a slow disk, a pause or a network partition, are in
 * `causes/`. Pure.
 */

import type { KnownFailure } from './knownFailure.ts';
import { REFUSALS } from './refusals.ts';

const STARTING = /exiting abnormally|^Unable to load database on disk/;
const BINDING =
  /exiting abnormally|^Exception while listening|^Couldn't bind to|^learners cannot connect|^clients cannot connect at/;
const PORT_IN_USE = /Address already in use|EADDRINUSE/;
const DIALING = /^Cannot open (?:secure )?channel to/;
const REBUILD =
  'If the other servers have a quorum, stop this one, move its version-2 directories aside (keep myid) and start it: it copies the data from the leader. Otherwise back up every data directory before you change anything.';

const TABLE = {
  // Starting and binding.
  adminServer: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [/^(?:Unable to start|Problem starting) AdminServer/],
    title: '{servers} could not start the AdminServer: {reason}.',
    cause:
      'The AdminServer is an HTTP port, 8080 by default, which other programs often use. ZooKeeper 3.5 to 3.9 opens it unless it is disabled. A standalone server exits if that fails; an ensemble member runs without it.',
    remedy: 'Set admin.serverPort to a free port, or set admin.enableServer=false.',
  },
  metricsPort: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [STARTING, /the Prometheus endpoint cannot listen/],
    title: '{servers} could not start: {reason}.',
    cause: 'The metrics port is in use, or its address is not local.',
    remedy: 'Correct metricsProvider.httpPort or metricsProvider.httpHost.',
  },
  directoryInUse: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [STARTING, /^another server uses /m],
    title: '{servers} could not start: another server uses the data directory.',
    cause: 'An earlier instance still runs, or two servers share dataDir or dataLogDir.',
    remedy: 'Stop the process that the log names, or give each server its own directories.',
  },
  portForbidden: {
    kind: 'cannotBind',
    certainty: 'certain',
    patterns: [BINDING, /listen EACCES|BindException: Permission denied/],
    title: '{servers} could not bind a port: permission denied.',
    cause: 'Ports below 1024 need special rights, and Windows reserves some others.',
    remedy: 'Choose another port.',
  },
  clientPortInUse: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [STARTING, PORT_IN_USE],
    title: '{servers} could not start: {reason}.',
    cause: 'Another process uses its port, often an earlier instance of the same server.',
    remedy: 'Find the process with ss -ltnp and stop it, or change clientPort.',
  },
  quorumPortInUse: {
    kind: 'cannotBind',
    certainty: 'certain',
    patterns: [BINDING, PORT_IN_USE],
    title: '{servers} could not bind the election or quorum port: it is already in use.',
    cause: 'Another process listens on a port from this server’s own server.N line.',
    remedy:
      'Find the process with ss -ltnp. Servers on one machine need different ports, and neither port may be the clientPort.',
  },
  addressNotLocal: {
    kind: 'cannotBind',
    certainty: 'certain',
    patterns: [BINDING, /Cannot assign requested address|EADDRNOTAVAIL/],
    title: '{servers} could not bind an address that the machine does not have.',
    cause:
      'The configured address is on no local interface. Typically it is a public, NAT or service address, or myid selects another machine’s line.',
    remedy:
      'Check myid and clientPortAddress. Put a local address in the server’s own server.N line, or set quorumListenOnAllIPs=true.',
  },
  ownNameUnresolved: {
    kind: 'cannotBind',
    certainty: 'certain',
    patterns: [BINDING, /Unresolved ?address|getaddrinfo/i],
    title: '{servers} could not bind a port: the host name did not resolve.',
    cause:
      'The server’s own name was not in DNS. In Kubernetes, a pod’s name is published only once the pod is ready.',
    remedy:
      'Fix the name, or set publishNotReadyAddresses on the headless service. Raise the system property zookeeper.electionPortBindRetry to wait longer for DNS.',
  },
  cannotListen: {
    kind: 'cannotBind',
    certainty: 'likely',
    patterns: [
      /^(?:Exception while listening|Couldn't bind to|Leaving listener thread|As I'm leaving the listener)|Leader failed to initialize any|^learners cannot connect: /,
    ],
    isFallback: true,
    title: '{servers} could not listen on the election or quorum port.',
    cause: 'Without these ports a server cannot take part in elections or lead.',
    remedy: 'Check the address and ports in the server’s own server.N line, then restart it.',
  },
  badMyid: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [/myid file is missing|serverid .{0,100} is not a number|myid contains "/],
    title: '{servers} could not start: the myid file is missing or holds no number.',
    cause: 'An ensemble member reads its id from the file myid in dataDir.',
    remedy:
      'Write the N of its server.N line, and nothing else, to myid. Keep dataDir out of /tmp, which gets cleaned.',
  },
  notMember: {
    kind: 'wrongMembers',
    certainty: 'certain',
    patterns: [
      /My id \d+ not in the peer list|but there is no line server\.|not a member of its own configuration/,
    ],
    title: '{servers} could not start: no server.N line has the id from myid.',
    cause: 'Every server must be in its own list of members.',
    remedy: 'Correct myid, or add the missing server.N line on every server.',
  },
  extraArguments: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [
      /^Invalid arguments, exiting abnormally/,
      /Invalid number of arguments|For input string: "[^"]{0,500}(?:[/\\]|\.(?:cfg|conf|properties)")/,
    ],
    title: '{servers} could not start: the command line has the wrong number of arguments.',
    cause:
      'ZooKeeper reads its configuration file only if that is the sole argument. With more, it takes the first for a port number.',
    remedy: 'Pass only the path of zoo.cfg, in quotes if it has a space.',
  },
  invalidConfig: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [/^Invalid (?:config|arguments), exiting abnormally/],
    title: '{servers} could not start: {reason}.',
    cause: 'The configuration file is missing, unreadable or invalid.',
    remedy:
      'Check the path of zoo.cfg and the setting that the error names. A member line reads server.N=host:2888:3888, and a comment needs a line of its own.',
  },
  swappedDirectories: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [/Check if dataLogDir and dataDir configuration is correct/],
    title: '{servers} could not start: snapshots or transaction logs are in the wrong directory.',
    cause: 'dataLogDir was added, or swapped with dataDir, after the server had written data.',
    remedy:
      'Back up both. Move log.* to version-2 in dataLogDir, and snapshot.* to version-2 in dataDir.',
  },
  snapshotBeside: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [/the tree would be empty, although /],
    title: '{servers} could not start: a snapshot lies beside an empty version-2.',
    cause: 'A snapshot is loaded only from version-2 in dataDir.',
    remedy:
      'To restore it, move it into version-2. To start empty, move it out of the data directory.',
  },
  disabledTTLs: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [/which would be deleted; set extendedTypesEnabled=true/],
    title: '{servers} could not start: the data has TTL znodes, which are disabled.',
    cause: 'The data comes from a room, or from a server with extendedTypesEnabled.',
    remedy: 'Set extendedTypesEnabled=true on every server.',
  },
  dataDirNotWritable: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [
      STARTING,
      /^Unable to access datadir|(?:Unable to create|Cannot write to) (?:data|snap) directory|version-2.{0,100}Permission denied|the data directory .{0,500} cannot be used|EACCES: permission denied, .{0,500}version-2/,
    ],
    title: '{servers} could not start: the data directory is missing or not writable.',
    cause:
      'ZooKeeper’s user cannot write to dataDir or dataLogDir. Typically a volume belongs to root, or the server once ran as root.',
    remedy: 'Create both directories and give them, with their contents, to ZooKeeper’s user.',
  },
  missingSnapshot: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [
      STARTING,
      /No snapshot found, but there are log entries|there are logs .{0,50} but no snapshot/,
    ],
    title: '{servers} could not start: there are transaction logs but no snapshot.',
    cause:
      'Either the data comes from 3.4, which could run without a snapshot, or the snapshots were deleted.',
    remedy:
      'After an upgrade from 3.4, set snapshot.trust.empty=true until the server has written a snapshot. Otherwise do not set it: restore the snapshots, or let the server copy its data from a healthy quorum.',
  },
  epochFiles: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [
      STARTING,
      /is older than the last (?:zxid|transaction)|Epoch does not hold a decimal|is less than the current epoch|Found .{0,50} in \S+Epoch/,
    ],
    title: '{servers} could not start: the epoch files do not match the data.',
    cause:
      'currentEpoch or acceptedEpoch is stale or damaged, typically after a crash during synchronization or a partial restore.',
    remedy: REBUILD,
  },
  snappySnapshot: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [STARTING, /Snappy compression is not supported/],
    title: '{servers} could not start: a snapshot is compressed with Snappy.',
    cause: 'Tabkeeper reads only plain and gzip snapshots.',
    remedy: 'Let Apache ZooKeeper take a snapshot with snapshot.compression.method=gz first.',
  },
  oversizedRecord: {
    kind: 'failedStart',
    certainty: 'likely',
    patterns: [STARTING, /Unreasonable length/],
    title: '{servers} could not start: a record on disk is larger than jute.maxbuffer.',
    cause: 'It was written under a higher limit, or the file is damaged.',
    remedy: `Set -Djute.maxbuffer above the length in the error, on every server. If that length is absurd, the file is damaged. ${REBUILD}`,
  },
  blankLog: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [STARTING, /the last log, holds only zeros/],
    title: '{servers} could not start: the last transaction log holds only zeros.',
    cause:
      'Tabkeeper 1.4.0 and older could leave such a file on a full disk, and then nothing is lost. If the disk has erased it, its transactions are gone.',
    remedy:
      'Move the log that the error names out of version-2. In an ensemble, first wait until the other servers have a leader.',
  },
  damagedData: {
    kind: 'failedStart',
    certainty: 'likely',
    patterns: [
      STARTING,
      /^Unable to load database|Unable to run quorum server|EOFException|CRC (?:check|corruption)|invalid magic number|find valid snapshots|Failed to process transaction/,
    ],
    title: '{servers} could not load the data on disk: {reason}.',
    cause:
      'A snapshot or transaction log is damaged or incomplete, typically after a full disk or a power failure.',
    remedy: `Check the free space. ${REBUILD}`,
  },
  jaas: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [
      STARTING,
      /No JAAS configuration section|JAAS configuration section .{0,100} could not be found|SASL configuration did not allow|entry in this configuration: Server cannot start/,
    ],
    title: '{servers} could not start: the SASL login failed.',
    cause: 'The JAAS file lacks the server’s section, or its credentials do not work.',
    remedy:
      'Check the file named by java.security.auth.login.config. For Kerberos, also check the keytab, the principal and the clock.',
  },
  wrongJava: {
    kind: 'wrongJava',
    certainty: 'likely',
    patterns: [
      /^(?!Unable to load jetty)/,
      /NoSuchMethodError|NoClassDefFoundError|UnsupportedClassVersionError/,
    ],
    title: '{servers} could not load a Java class or method: {reason}.',
    cause: 'The Java version or the class path does not fit this build of ZooKeeper.',
    remedy:
      'Install the binary release (-bin.tar.gz), remove jars of other versions, and use a Java version that the release supports. Since 3.10, a project that embeds ZooKeeper must add netty-handler itself to use TLS.',
  },
  lostLock: {
    kind: 'stoppedServer',
    certainty: 'certain',
    patterns: [STARTING, /^Lost the lock on /m],
    title: '{servers} stopped after losing the lock on the data directory.',
    cause: 'The file lock was deleted, or another server took the directory over.',
    remedy: 'Make sure that only one server uses the directory, and start it again.',
  },
  failedStart: {
    kind: 'failedStart',
    certainty: 'certain',
    patterns: [STARTING],
    isFallback: true,
    title: '{servers} could not start: {reason}.',
    cause: 'The process exited with an error during start-up.',
    remedy: 'Read the stack trace below this line. The last “Caused by” is the root cause.',
  },
  laterExit: {
    kind: 'crashedServer',
    certainty: 'certain',
    title: '{servers} stopped after an error: {reason}.',
    cause: 'It had served clients before the error.',
    remedy: 'Remove the cause that the error names, and start the server again.',
  },

  // Settings, in Tabkeeper's words.
  questionableSetting: {
    kind: 'wrongSetting',
    certainty: 'possible',
    patterns: [
      /^Questionable setting|cannot be replaced, so reconfigurations are saved|^cannot read the oracle file|because (?:reconfigEnabled is not set|localSessionsEnabled is not true|TTL nodes are disabled)/,
    ],
    isFallback: true,
    title: '{servers} warned about a setting.',
    cause:
      'A setting is missing, has no effect or is risky, so the server may not do what you expect.',
    remedy: 'The warning names the setting. Correct it, and restart the server.',
  },
  reconfiguredAddress: {
    kind: 'noClientPort',
    certainty: 'certain',
    patterns: [/^(?:clients cannot connect at )?the reconfigured address /],
    title: '{servers} did not open the client address that a reconfiguration named.',
    cause: 'The address is unavailable, or the server accepts only TLS.',
    remedy: 'Reconfigure the server with a client address that it can use.',
  },
  misplacedSnapshot: {
    kind: 'lostData',
    certainty: 'possible',
    patterns: [/^Starting with an empty tree, although /],
    title: '{servers} started empty, next to a snapshot that was not loaded.',
    cause: 'A snapshot is loaded only from version-2 in dataDir, and only under its own name.',
    remedy: 'If you meant to restore it, stop all servers and put it where the warning says.',
  },
  roomProblem: {
    kind: 'roomProblem',
    certainty: 'possible',
    patterns: [/^Problem in the room/],
    isFallback: true,
    title: '{servers} reported a problem in the room.',
    cause: 'The room server or another member was out of reach, or a member injected a fault.',
    remedy: 'Open the room in a browser, which shows its members and the active faults.',
  },

  // Connecting and electing.
  peerUnresolved: {
    kind: 'unresolvedHost',
    certainty: 'certain',
    patterns: [DIALING, /UnknownHostException|UnresolvedAddressException|ENOTFOUND|EAI_AGAIN/],
    title: '{servers} could not resolve the host name of {peers}.',
    cause:
      'The DNS lookup failed. In Docker and Kubernetes, a name also disappears while its container is down or not ready.',
    remedy:
      'Try the names from the server.N lines with getent hosts. In Kubernetes, set publishNotReadyAddresses on the headless service.',
  },
  memberUnresolved: {
    kind: 'unresolvedHost',
    certainty: 'likely',
    patterns: [/^Failed to resolve address/],
    tolerated: 'ifRecovered',
    title: '{servers} could not resolve a host name from the server.N lines: {reason}.',
    cause: 'The DNS lookup failed, or the name is misspelt or followed by a space.',
    remedy: 'Try the name with getent hosts on that machine.',
  },
  peerRefused: {
    kind: 'unreachablePeer',
    certainty: 'likely',
    basis: 'guess',
    patterns: [DIALING, /Connection refused|ECONNREFUSED/],
    title: '{servers} could not reach {peers}: connection refused.',
    cause:
      'Nothing listens on the election port at that address. The peer is down, or it listens on another address, such as 127.0.0.1.',
    remedy:
      'Start the peer, or read its log. If it runs, check with ss -ltn that its own name does not resolve to a loopback address.',
  },
  peerSilent: {
    kind: 'unreachablePeer',
    certainty: 'likely',
    basis: 'guess',
    patterns: [
      DIALING,
      /timed out|No route to host|unreachable|Host is down|ETIMEDOUT|E(?:HOST|NET)UNREACH/i,
    ],
    title: '{servers} could not reach {peers}: no answer from the network.',
    cause: 'A firewall drops the packets, the machine is down, or its address has changed.',
    remedy:
      'Open the quorum and election ports (usually 2888 and 3888) between all servers, and check the addresses in the server.N lines.',
  },
  peerCloses: {
    kind: 'noQuorum',
    certainty: 'likely',
    basis: 'guess',
    patterns: [/^Election connections to server \d+ at \S+ keep closing without a vote/],
    tolerated: 'rarely',
    title: '{servers} found no leader: the election connections kept closing.',
    cause:
      'Something accepts each connection and then closes it. It may be the peer, because of other TLS or SASL settings or swapped ports, or a proxy, a service mesh or a published container port with no server behind it.',
    remedy:
      'Read the peers’ logs. If they show no refusal, connect the servers directly. Behind a sidecar proxy, set quorumListenOnAllIPs=true or exclude the quorum and election ports.',
  },
  noCallback: {
    kind: 'noQuorum',
    certainty: 'likely',
    basis: 'guess',
    title: '{servers} found no leader: servers with higher ids never connected back.',
    cause:
      'Election connections run from the higher id to the lower. The peers were reachable, but did not connect in the other direction.',
    remedy:
      'Check that they can reach this server’s election port and that no server.N line says 0.0.0.0. If so, restart the others one at a time, the leader last.',
  },
  endlessElection: {
    kind: 'noQuorum',
    certainty: 'likely',
    basis: 'guess',
    title: '{servers} were a majority, but their election never ended.',
    cause:
      'Their votes did not reach each other. Typically a firewall or proxy has silently dropped the election connections, which are idle while there is a leader.',
    remedy:
      'Restart these servers, one at a time. Set tcpKeepAlive=true, with a keep-alive time below the firewall’s idle timeout.',
  },
  noQuorum: {
    kind: 'noQuorum',
    certainty: 'possible',
    basis: 'guess',
    title: '{servers} served no clients for lack of a quorum.',
    cause: 'A server refuses clients until it belongs to a majority with a leader.',
    remedy:
      'Check that more than half of the servers run, have the same server.N lines and can reach each other.',
  },
  // Only `possible`, because a server that stops also aborts its handshakes. Up to 1.11.0, a
  // Tabkeeper server did so too if its peer had dialled first.
  cutHandshake: {
    kind: 'wrongProtocol',
    certainty: 'possible',
    basis: 'guess',
    patterns: [
      /^Refused \S+ at the \w+ port: the TLS handshake failed: (?:it closed the connection|(?:read|write) E(?:CONNRESET|PIPE))|^(?:Failed to authenticate using SASL|Exception reading or writing challenge)\s+\S+(?:SocketException: (?:Connection reset|Broken pipe)|EOFException)/,
    ],
    tolerated: 'whileJoining',
    title: '{servers} lost connections on the election or quorum port during the handshake.',
    cause:
      'The other end was a scanner or health check, or a peer that stopped or does not trust this server’s certificate.',
    remedy: 'Read the other servers’ logs at that time.',
  },
  ...REFUSALS,

  // Synchronizing with the leader.
  leaderUnreachable: {
    kind: 'unreachablePeer',
    certainty: 'likely',
    basis: 'guess',
    patterns: [
      /Failed connect to |^Unexpected exception, (?:retries|connectToLeader|initLimit) exceeded|exceeded on retries/,
    ],
    tolerated: 'ifRecovered',
    title: '{servers} could not connect to the elected leader.',
    cause: 'The election port works, but the quorum port is blocked or the leader did not open it.',
    remedy: 'Open the first port of the server.N lines (usually 2888), and read the leader’s log.',
  },
  followersAbsent: {
    kind: 'failedSync',
    certainty: 'likely',
    basis: 'guess',
    // The remedy does not suggest a longer timeout. No data is transferred before the epoch is
    // agreed, so waiting longer would only prolong the outage.
    patterns: [/Timeout while waiting for epoch/],
    title: '{servers} won the election, but too few followers connected and accepted its epoch.',
    cause:
      'The followers could not reach the quorum port, or gave up. A TCP proxy causes that if it accepts a connection before the leader listens, and then closes it.',
    remedy:
      'Check the quorum port (usually 2888), and read the followers’ logs. If they lost the leader right after the election, let that port bypass any proxy or sidecar.',
  },
  followersLate: {
    kind: 'failedSync',
    certainty: 'likely',
    basis: 'guess',
    patterns: [
      /Timeout while waiting for NEWLEADER|Perhaps the initTicks need|Waiting for a quorum of followers/,
    ],
    title: '{servers} won the election, but too few followers synchronized within initLimit.',
    cause: 'The followers could not reach the quorum port, or needed too long to load the data.',
    remedy: 'Check the quorum port (usually 2888). With large snapshots, raise initLimit.',
  },
  endlessSync: {
    kind: 'failedSync',
    certainty: 'likely',
    basis: 'guess',
    title: '{servers} kept fetching a snapshot from the leader without finishing.',
    cause: 'Transferring and saving the snapshot takes longer than initLimit allows.',
    remedy: 'Raise initLimit on every server, and delete znodes that are no longer needed.',
  },
  interruptedSync: {
    kind: 'failedSync',
    certainty: 'likely',
    patterns: [/^Current zxid \d+ is <= \d+|because "this\.learner\.sock" is null/],
    tolerated: 'briefly',
    title: '{servers} had errors in the log-writing thread while rejoining the leader.',
    cause:
      'The connection to the leader closed while transactions were queued, so the server failed to acknowledge them or logged them twice. It normally recovers at the next attempt.',
    remedy:
      'If it keeps happening, check the disk’s latency and upgrade to the latest patch release.',
  },
  leaderBehind: {
    kind: 'failedSync',
    certainty: 'likely',
    patterns: [
      /is less than accepted epoch|is less than our accepted epoch|Epoch of leader is lower|^This server has writes up to 0x/m,
    ],
    title: '{servers} reported a follower that is ahead of its leader.',
    cause:
      'The follower has seen a later epoch. The other servers lost their data or were restored from a backup, or its data comes from another ensemble.',
    remedy:
      'Back up every data directory first: this follower may hold the only copy of recent writes. Decide which data is right, and rebuild the other servers from it.',
  },
  zxidRollover: {
    kind: 'zxidRollover',
    certainty: 'certain',
    patterns: [/zxid lower 32 bits have rolled over/],
    title: '{servers} forced an election because the zxid counter ran out.',
    cause: 'An epoch holds about four billion transactions. Then the leader steps down by design.',
    remedy: 'Write less, or restart the leader at a quiet time before the counter runs out.',
  },
  // Every `tabkeeper join` process in the room logs this warning, even if its own data is not
  // affected.
  roomDivergence: {
    kind: 'damagedData',
    certainty: 'likely',
    patterns: [/^Problem in the room/, /Digest mismatch: server \d+ and its leader/],
    title: '{servers} warned that a server of the room and its leader have different data.',
    cause: 'A folder or browser profile was probably copied, and both copies were written to.',
    remedy: 'Copy the data of both. The warning names them, and says how to keep either.',
  },
  digestMismatch: {
    kind: 'damagedData',
    certainty: 'likely',
    patterns: [/^First digest mismatch on txn|Digests are not matching|^Digest mismatch: /m],
    title: '{servers} reported data that does not match the leader’s digest.',
    cause: 'The replicas may have diverged, so clients can read different data from each.',
    remedy: `Compare zk_znode_count in mntr on all servers to find the odd one. ${REBUILD}`,
  },
  skippedSnapshot: {
    kind: 'damagedData',
    certainty: 'possible',
    patterns: [/^Skipping snapshot\./],
    isFallback: true,
    title: '{servers} skipped a snapshot that cannot be read.',
    cause:
      'A crash or a full disk cut it short, or the disk has damaged it. An older one was tried.',
    remedy: 'Check the disk and its free space.',
  },

  // Refused clients.
  noClientPort: {
    kind: 'noClientPort',
    certainty: 'certain',
    patterns: [/^No client port is open/],
    title: '{servers} had no client port, so no client could connect there.',
    cause: 'Since 3.5, a server starts and votes even if its configuration names no client port.',
    remedy:
      'Set clientPort=2181, or end each server.N line with ;2181. In Docker’s image, those lines come from ZOO_SERVERS.',
  },
  serverLagging: {
    kind: 'clientAhead',
    certainty: 'likely',
    // The backreference matches only if the client's zxid and the server's have the same epoch.
    patterns: [/^Refusing session.{0,200} seen zxid 0x(\w{1,8})\w{8} our last zxid is 0x\1\w{8}\b/],
    tolerated: 'briefly',
    title: '{servers} lagged behind and refused clients that had seen later writes.',
    cause: 'A client never connects to a server that is behind what it has already read.',
    remedy: 'Check the server’s disk and its connection to the leader.',
  },
  clientAhead: {
    kind: 'clientAhead',
    certainty: 'likely',
    patterns: [/^Refusing session.{0,200} as it has seen zxid/],
    tolerated: 'ifRecovered',
    title: '{servers} refused clients that have seen a newer zxid.',
    cause:
      'The server lost its data or was restored while the clients kept running, or they came from another ensemble.',
    remedy:
      'If the data loss was intended, restart the clients. If not, check that dataDir is on a persistent volume and restore it.',
  },
  tlsOnPlainPort: {
    kind: 'wrongProtocol',
    certainty: 'certain',
    title: '{servers} received TLS connections on the plaintext client port.',
    cause:
      'The server reads the first four bytes of the TLS handshake as a huge length. No large request was sent.',
    remedy:
      'Point the client at secureClientPort, or turn off its TLS. Do not raise jute.maxbuffer.',
  },
  textOnClientPort: {
    kind: 'wrongProtocol',
    certainty: 'certain',
    tolerated: 'once',
    title: '{servers} received HTTP or other text on the client port.',
    cause:
      'A browser, health check or metrics scraper uses the wrong port. The server reads its first four letters as a huge length.',
    remedy:
      'Point it at the AdminServer or the metrics port, or send a four-letter command such as srvr. Do not raise jute.maxbuffer.',
  },
  garbageOnClientPort: {
    kind: 'wrongProtocol',
    certainty: 'likely',
    patterns: [/^Refused a client at .{1,100}: (?:it sent a )?malformed request/],
    title: '{servers} received data on the client port that is not ZooKeeper’s protocol.',
    cause: 'The announced length is negative or implausibly large, as from a port scanner.',
    remedy: 'Find the program at the address in the log. Do not raise jute.maxbuffer.',
  },
  plainOnTlsPort: {
    kind: 'wrongProtocol',
    certainty: 'certain',
    patterns: [
      /NotSslRecordException|Unsupported or unrecognized SSL message|plaintext connection\?/,
    ],
    title: '{servers} received plaintext connections on a TLS port.',
    cause: 'A client, health check or peer connects without TLS.',
    remedy:
      'In a Java client, set zookeeper.client.secure=true and use ClientCnxnSocketNetty. Between servers, make sslQuorum the same everywhere.',
  },
  tlsWithoutNetty: {
    kind: 'failedTls',
    certainty: 'certain',
    patterns: [/SSL (?:isn't supported|is unsupported) in NIOServerCnxn/],
    title: '{servers} could not open secureClientPort: TLS needs Netty.',
    cause: 'The default NIO connection factory does not support TLS.',
    remedy: 'Set serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory.',
  },
  tlsHandshake: {
    kind: 'failedTls',
    certainty: 'likely',
    patterns: [/SSLHandshakeException|CertificateException|PKIX path|^Failed to verify host/],
    title: '{servers} reported failed TLS handshakes: {reason}.',
    cause:
      'A certificate is expired, untrusted or issued for another host name, or the two ends share no protocol version.',
    remedy: 'Check the dates, the alternative names and the trust stores on both ends.',
  },
  tlsUnfinished: {
    kind: 'failedTls',
    certainty: 'possible',
    // `Refused a client at` can be matched this broadly because each of Tabkeeper's other reasons
    // for refusing a client has its own row or pattern.
    patterns: [
      /^Unsuccessful handshake with session|^Closed an HTTPS connection from |^Refused a client at /,
    ],
    isFallback: true,
    title: '{servers} reported TLS handshakes that did not finish.',
    cause: 'A TCP health check closes the connection early, or a client’s TLS settings are wrong.',
    remedy: 'Compare the times with your health checks, and read the client’s log.',
  },
  ownCertificate: {
    kind: 'failedTls',
    certainty: 'likely',
    patterns: [/^Cannot reload the certificates|\.location=.* \(valid from /],
    title: '{servers} had a key store that is unreadable, expired or not yet valid.',
    cause: 'Peers and clients refuse a certificate outside its dates.',
    remedy: 'Put a valid certificate in the key store, and check the clock.',
  },
  fipsMode: {
    kind: 'failedAuthentication',
    certainty: 'certain',
    patterns: [/SASL authentication failed: fips-mode=true forbids/],
    title: '{servers} refused a client’s SASL login because of fips-mode.',
    cause: 'With fips-mode=true, DIGEST-MD5 is refused whatever the password.',
    remedy: 'Set fips-mode=false, or authenticate clients with TLS certificates.',
  },
  clientAuthentication: {
    kind: 'failedAuthentication',
    certainty: 'certain',
    patterns: [
      /failed to SASL authenticate|^Closing client connection due to|^Authentication failed for (?:scheme|session)|^No authentication provider for scheme|^Client authentication scheme|^cnxn\.saslServer is null|^allowSaslFailedClients keeps|^Refused a client at .{1,100}: (?:(?:SASL )?authentication failed|it did not authenticate|its credentials)/,
    ],
    title: '{servers} could not authenticate a client.',
    cause: 'Its credentials are wrong, or the client and the server use different schemes.',
    remedy:
      'Compare the client’s JAAS file or auth scheme with the server’s JAAS file and authProvider settings.',
  },
  quota: {
    kind: 'quotaExceeded',
    certainty: 'certain',
    patterns: [/^Quota exceeded: /],
    title: '{servers} reported an exceeded quota.',
    cause:
      'A subtree has more znodes or bytes than its quota. Writes fail only for a hard quota with enforceQuota on.',
    remedy: 'Delete znodes under the path in the log, or raise the quota.',
  },
  malformedQuota: {
    kind: 'malformedQuota',
    certainty: 'certain',
    patterns: [/^Rejecting (?:malformed quota data write|quota \w+ node with empty namespace)/],
    title: '{servers} refused a write to a quota’s znode.',
    cause:
      'A client wrote malformed data to zookeeper_limits or zookeeper_stats, or set a quota on the root. The write failed with BadArguments, so that quota was not set.',
    remedy: 'Set the quota with setquota in zkCli.sh, on a znode below the root.',
  },
  slowClient: {
    kind: 'slowClient',
    certainty: 'possible',
    patterns: [
      /^Refused a client at .{1,100}: it does not read its replies|^The AdminServer could not send /,
    ],
    title: '{servers} gave up on a client that did not read what it had asked for.',
    cause: 'The client was paused or went away, or its network is too slow.',
    remedy: 'Read that client’s log.',
  },

  // Resources.
  historyPurgedEarly: {
    kind: 'fullDisk',
    certainty: 'likely',
    patterns: [/^Purged the old history in .*, because the disk is (?:nearly )?full$/],
    title: '{servers} purged old histories early, because the disk was nearly full.',
    cause:
      'There was no room for another snapshot and log, so autopurge removed superseded-<n> folders.',
    remedy: 'Free some space, or use a larger disk.',
  },
  historyNotRemoved: {
    kind: 'fullDisk',
    certainty: 'possible',
    patterns: [/^Cannot (?:purge the old histories|remove the unfinished copy)/],
    title: '{servers} could not remove a folder with an old history.',
    cause: 'The folder may belong to another user. Such folders can fill the disk.',
    remedy: 'Remove the folder that the warning names.',
  },
  outOfFiles: {
    kind: 'tooManyConnections',
    certainty: 'certain',
    patterns: [/Too many open files|^Cannot accept a connection on .*\bE[MN]FILE\b/],
    title: '{servers} ran out of file descriptors.',
    cause: 'Every connection and file takes one. Without them a server cannot accept or write.',
    remedy: 'Raise the limit (ulimit -n, LimitNOFILE), and look for leaked connections with cons.',
  },
  cannotAccept: {
    kind: 'tooManyConnections',
    certainty: 'possible',
    patterns: [/^Cannot accept a connection on /],
    isFallback: true,
    title: '{servers} could not accept an HTTP connection.',
    cause: 'The machine was short of memory or sockets.',
    remedy: 'Check its limits, and the number of open connections.',
  },
  slowSnapshots: {
    kind: 'slowDisk',
    certainty: 'likely',
    patterns: [/^Too busy to snap, skipping/],
    title: '{servers} skipped a snapshot because the previous one was still being written.',
    cause: 'The disk is too slow for the size of the data and the rate of writes.',
    remedy: 'Raise snapCount, delete znodes that are no longer needed, or use a faster disk.',
  },
} as const satisfies Record<string, KnownFailure>;

export type FailureId = keyof typeof TABLE;
export const FAILURES: Readonly<Record<FailureId, KnownFailure>> = TABLE;
const FAILURE_IDS = Object.keys(TABLE) as readonly FailureId[];

/** Whether the row is about one server refusing another. */
export const isRefusalRow = (id: FailureId): boolean => Object.hasOwn(REFUSALS, id);

/**
 * Returns the matching row's id, or null. `text` is a message followed by the exceptions of its
 * stack trace, one per line.
 */
export function findFailure(text: string): FailureId | null {
  const matching = FAILURE_IDS.filter((id) =>
    FAILURES[id].patterns?.every((pattern) => pattern.test(text)),
  );
  return matching.find((id) => FAILURES[id].isFallback !== true) ?? matching[0] ?? null;
}

/** The first byte of a TLS handshake record, and the protocol's major version. */
const TLS_HANDSHAKE = 0x1603;
/** Exceeds any realistic `jute.maxbuffer`. */
const MAX_PLAUSIBLE_REQUEST_BYTES = 128 * 1024 ** 2;

/**
 * Identifies non-ZooKeeper traffic from its first four bytes, which the server reads as a length.
 * Returns null if the length is plausible.
 */
export function findForeignProtocol(lengthBytes: number): FailureId | null {
  if (lengthBytes >>> 16 === TLS_HANDSHAKE) return 'tlsOnPlainPort';
  const text = String.fromCharCode(
    ...[24, 16, 8, 0].map((shift) => (lengthBytes >>> shift) & 0xff),
  );
  if (/^[\x20-\x7e]{4}$/.test(text)) return 'textOnClientPort';
  return lengthBytes < 0 || lengthBytes > MAX_PLAUSIBLE_REQUEST_BYTES
    ? 'garbageOnClientPort'
    : null;
}
