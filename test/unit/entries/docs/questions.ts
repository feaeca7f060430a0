/** Beginners' questions from public forums, reworded. Which sections answer them is model-labelled. */

/** The question, a pattern for the addresses of its answers, and where it was asked. */
type Question = readonly [text: string, answers: RegExp, source: string];

/** The search and Concepts were tuned on these. */
export const TUNING_QUESTIONS: readonly Question[] = [
  [
    'Why is it enough for the leader to hear from half of the nodes?',
    /wait-only-for|when-done/,
    'stackguides.com/questions/5420087',
  ],
  [
    'Will I get an outdated result from a node that missed the update?',
    /an-old-value|stale-read/,
    'stackguides.com/questions/5420087',
  ],
  [
    'How is an ensemble different from a quorum?',
    /concepts#quorum/,
    'e-learn.cn/qa/answer/974480/1997228.html',
  ],
  ['Can somebody explain what ZooKeeper does?', /used-for|one-job/, 'syntaxfix.com/question/43914'],
  [
    'How do I decide between 3, 5 or 7 ZooKeepers in a cluster?',
    /how-many-servers|four-servers/,
    'community.mapr.com/thread/9032',
  ],
  [
    'Why does everybody use an odd number?',
    /how-many-servers|four-servers/,
    'community.mapr.com/thread/9032',
  ],
  [
    'If two of three servers are out, why does the remaining one not keep serving?',
    /how-many-servers|four-servers|#lose-the-quorum/,
    'manongdao.com/article-199938.html',
  ],
  [
    'What would I use an ephemeral node for?',
    /ephemeral-znode-deleted|one-job|signs-of-life/,
    'mcmap.net/q/669830',
  ],
  [
    'Does a session only expire when the client cannot reach the ensemble?',
    /disconnected-and-expired|signs-of-life/,
    'mail-archive.com/zookeeper-user@hadoop.apache.org/msg00220.html',
  ],
  [
    'Why is my callback only called for the first change?',
    /fire-only-once|one-call/,
    'github.com/yfinkelstein/node-zookeeper/issues/141',
  ],
  [
    'What happens if I get disconnected while holding a lock?',
    /lose-a-lock|two-owners/,
    'github.com/python-zk/kazoo/issues/2',
  ],
  [
    'How can I tell that a lock I acquired has been lost?',
    /lose-a-lock|two-owners/,
    'github.com/samuel/go-zookeeper/issues/20',
  ],
  [
    'Are my locks gone when the connection is suspended, or only when it has expired?',
    /disconnected-and-expired|lose-a-lock/,
    'github.com/Netflix/curator/issues/10',
  ],
  [
    'Why is the lock not released when its holder is killed?',
    /ephemeral-znode-deleted|signs-of-life/,
    'github.com/vert-x3/vertx-zookeeper/issues/33',
  ],
  [
    'Why does create sometimes throw a connection loss exception?',
    /retry-after|was-it-written/,
    'github.com/madelson/DistributedLock/issues/156',
  ],
];

/** Held out at first, when 5 of the 15 had an answer in the top three. They have been tuned on since. */
export const LATER_QUESTIONS: readonly Question[] = [
  [
    'How can every client see the same view if some followers are behind?',
    /an-old-value|stale-read/,
    'stackoverflow.com/questions/40797443',
  ],
  [
    'Which consistency guarantees does ZooKeeper give?',
    /an-old-value|stale-read/,
    'mail-archive.com/dev@zookeeper.apache.org/msg71046.html',
  ],
  [
    'Can I add peers to a running cluster without restarting it?',
    /docs\/reconfiguration|both-majorities|how-many-servers/,
    'mcmap.net/q/1493700',
  ],
  [
    'Do all client requests have to be sent to the leader?',
    /concepts#(leader|session)|request-processors/,
    'mcmap.net/q/1493700',
  ],
  [
    'The leader crashed after only some nodes logged a proposal. Does the new leader keep it?',
    /half-sent|leader-crashes/,
    'mail-archive.com/zookeeper-user@hadoop.apache.org/msg01232.html',
  ],
  [
    'Why does ZooKeeper write both transaction logs and snapshots?',
    /all-servers-restart|start-up/,
    'geek-answers.imtqy.com/articles/964035',
  ],
  [
    'Do I have to do anything to reconnect to another host when my server is killed?',
    /concepts#session|signs-of-life/,
    'github.com/python-zk/kazoo/issues/556',
  ],
  [
    'Do I need a new client after every disconnect?',
    /disconnected-and-expired|signs-of-life/,
    'github.com/microsurging/surging/issues/79',
  ],
  [
    'My process restarted quickly. Why does ZooKeeper think the old one is still there?',
    /ephemeral-znode-deleted|signs-of-life/,
    'github.com/Alluxio/alluxio/pull/1885',
  ],
  [
    'How do I listen for children being added or removed?',
    /concepts#watch|group-membership/,
    'github.com/bonifaido/rust-zookeeper/issues/85',
  ],
  [
    'How do I get events for all descendants of a node?',
    /fire-only-once|watched-cache/,
    'github.com/python-zk/kazoo/issues/145',
  ],
  [
    'How can I keep watching a node all the time?',
    /fire-only-once|one-call/,
    'github.com/samuel/go-zookeeper/issues/17',
  ],
  [
    'Can I watch a node that does not exist yet?',
    /concepts#watch/,
    'github.com/go-zookeeper/zk/issues/71',
  ],
  [
    'Why do I lose the connection when I create a node with a 2 MB value?',
    /how-much-data/,
    'github.com/python-zk/kazoo/issues/21',
  ],
  [
    'Why does deleting a node fail with a not empty error?',
    /create-or-delete-fail/,
    'github.com/python-zk/kazoo/issues/608',
  ],
];

/** A further sample, of which Concepts was extended to answer these. */
export const FURTHER_QUESTIONS: readonly Question[] = [
  [
    'Can I copy sequential nodes to another cluster and keep the correct sequence number?',
    /sequential-znodes/,
    'github.com/rgs1/zk_shell/issues/114',
  ],
  [
    'Why does an additional ephemeral znode after a connection loss stop me ever getting the lock?',
    /retry-after|lock-work/,
    'github.com/zk-ruby/zk/issues/54',
  ],
  [
    'How can it be linearizable if clients may drift behind the primary?',
    /an-old-value/,
    'github.com/jepsen-io/jepsen/issues/399',
  ],
  [
    'Is a children watch notified when the node itself is deleted?',
    /concepts#watch/,
    'github.com/python-zk/kazoo/issues/153',
  ],
  [
    'How does a follower get notified of a session expiration?',
    /who-expires/,
    'mail-archives.apache.org/mod_mbox/zookeeper-user/201208.mbox/%3C501C2210.6060308@illinois.edu%3E',
  ],
  [
    "Can a client's session persist indefinitely if leader election keeps flip-flopping?",
    /who-expires/,
    'mail-archives.apache.org/mod_mbox/zookeeper-user/201208.mbox/%3C501C2210.6060308@illinois.edu%3E',
  ],
  [
    'Why do I get a NoAuth error when I use an ACL on a path?',
    /concepts#acl/,
    'github.com/python-zk/kazoo/issues/253',
  ],
  [
    'Could there be memory leaks with 1000 watchers waiting for changes that never happen?',
    /concepts#watch/,
    'github.com/alexguan/node-zookeeper-client/issues/50',
  ],
  [
    'Can I set a timeout on how long a client blocks waiting to acquire a lock?',
    /lock-work|recipes#lock/,
    'github.com/zk-ruby/zk/issues/40',
  ],
  [
    'How do I tell which child node caused my watch callback?',
    /concepts#watch/,
    'github.com/python-zk/kazoo/issues/459',
  ],
  [
    "Why does the client never reconnect after I delete the server's data directory?",
    /concepts#zxid/,
    'github.com/python-zk/kazoo/issues/42',
  ],
  [
    'Can I put an ACL on the final node but not on the path above it?',
    /concepts#acl/,
    'github.com/python-zk/kazoo/issues/236',
  ],
  [
    'What is the difference between the Zab protocol and Raft?',
    /etcd-and-raft/,
    'github.com/wangcy6/weekly/issues/40',
  ],
  [
    'How do I connect with a user and password to read nodes I have no permission for?',
    /concepts#acl/,
    'github.com/vran-dev/PrettyZoo/issues/274',
  ],
  [
    'What happens when the sequential id wraps?',
    /sequential-znodes/,
    'github.com/zk-ruby/zk/issues/77',
  ],
  [
    'Why does the locking node stay after an unsuccessful lock acquire?',
    /lock-work/,
    'github.com/twitter-archive/commons/issues/99',
  ],
  [
    'How do I restore all the nodes from a backup if our data is lost?',
    /backup-and-restore/,
    'github.com/soabase/exhibitor/issues/304',
  ],
  [
    'Why ZooKeeper instead of newer service discovery services such as etcd?',
    /etcd-and-raft/,
    'github.com/joola/joola/issues/640',
  ],
  [
    'Why would some instances need to have the role of observers?',
    /need-observers|lesson=observers/,
    'github.com/pravega/zookeeper-operator/issues/229',
  ],
  [
    'Is there an example of at least 2 nodes doing an election?',
    /recipes#leader-election/,
    'github.com/python-zk/kazoo/issues/432',
  ],
  [
    'Does each machine in the ensemble have the same data?',
    /the-same-data/,
    'stackguides.com/questions/44466182/zookeeper-node-vs-znode',
  ],
  [
    'How do I handle watcher event loss when nodes change quickly?',
    /fire-only-once/,
    'github.com/shayhatsor/zookeeper/issues/47',
  ],
  [
    'Can two clients think they hold the same lock if one fails to send a heartbeat?',
    /lose-a-lock|two-owners/,
    'mail-archives.apache.org/mod_mbox/zookeeper-user/201301.mbox/%3CCAESCfHgABaHxNCkU5CrDognsCPW-B8YTYnFiyxnJd2yQkiP7YA@mail.gmail.com%3E',
  ],
  [
    'Why is no session expired event received when I stop the server?',
    /who-expires/,
    'github.com/zk-ruby/zk/issues/91',
  ],
  [
    'Would using an ephemeral node for locking be a bad idea?',
    /ephemeral-znode-deleted|lock-work/,
    'github.com/Gutza/php-zookeeper-recipes/issues/4',
  ],
  [
    'Why is the parent node left behind when a lock is released?',
    /create-or-delete-fail/,
    'github.com/Gutza/php-zookeeper-recipes/issues/4',
  ],
  [
    'Why does Curator do leader election among processes when ZooKeeper has a leader?',
    /applications-leader/,
    'stackguides.com/questions/37036162/why-does-curator-does-leader-election-among-process-when-zookeeper-has-a-leade',
  ],
];
