/** For each challenge, the run that solves it with the fewest faults known, and runs that nearly solve it. */

interface Solutions {
  readonly best: string;
  /** Solutions that reach the same outcome in another way. */
  readonly others?: readonly string[];
  /** Each with a part of the reason why it does not count. */
  readonly nearMisses: readonly (readonly [run: string, reason: string])[];
}

export const SOLUTIONS: Readonly<Record<string, Solutions>> = {
  'one-cut': {
    best: '@600 partition 1 2 | 3 4',
    nearMisses: [
      ['@600 partition 1 | 2 3 4', 'Server 4 leads'],
      ['@600 crash 4', 'Server 3 leads'],
      ['@600 partition 1 2 | 3 4\n@2600 heal', 'leads, and clients can write'],
      ['@600 crash 1 2', '2 faults used, but the limit is 1.'],
    ],
  },
  observers: {
    best: '@600 crash 1 2',
    nearMisses: [
      ['@600 crash 4 5', 'Server 3 leads'],
      ['@600 crash 3 4', 'Server 2 leads'],
      ['@600 crash 1 4 5', '3 faults used, but the limit is 2.'],
    ],
  },
  'all-crash': {
    best: '@950 crash 1 2 3\n@951 start 1 2 3',
    nearMisses: [
      ['@901.5 crash 1 2 3\n@902 start 1 2 3', 'Alice got no answer'],
      ['@950 crash 1 2 3\n@1500 start 1 2 3', 'Alice got no answer'],
      ['@950 crash 1 2\n@951 start 1 2', 'Still to crash: 3.'],
      ['@950 rest Alice\n@951 crash 1 2 3\n@1500 start 1 2 3', 'stopped from writing'],
    ],
  },
  'two-leaders': {
    best: '@600 freeze 3\n@2600 thaw 3',
    nearMisses: [
      ['@600 partition 3 | 1 2', 'Only server 2'],
      ['@600 freeze 3', 'Only server 2'],
      ['@600 freeze 3\n@700 thaw 3', 'Only server 3'],
    ],
  },
  'read-the-past': {
    best: '@607.5 set Alice /hello 42\n@609 read Bob /hello',
    nearMisses: [
      ['@607.5 set Alice /hello 42\n@620 read Bob /hello', 'No read has missed'],
      ['@600 hold 1 3\n@601 set Alice /hello 42\n@601 read Bob /hello', 'No read has missed'],
      ['@600 hold 1 3\n@601 read Bob /hello', 'No read has missed'],
    ],
  },
  'lost-tail': {
    best: '@600 partition 3 | 1 2\n@601 set Alice /hello 42\n@4000 heal',
    others: [
      '@500 partition 1 2 | 3\n@510 set Alice /hello 42\n@3000 client Bob 1\n@3100 set Bob /hello 43\n@3500 heal',
    ],
    nearMisses: [
      ['@600 partition 3 | 1 2\n@601 set Alice /hello 42', 'No server has thrown away'],
      ['@600 partition 3 | 1 2\n@601 set Alice /hello 42\n@900 heal', 'No server has thrown away'],
      ['@600 partition 3 | 1 2\n@4000 heal', 'No server has thrown away'],
    ],
  },
  'two-owners': {
    best: '@600 freeze Alice\n@5000 create Bob /lock Bob ephemeral',
    nearMisses: [
      ['@600 freeze Alice\n@2000 create Bob /lock Bob ephemeral', 'holds the lock: Alice'],
      ['@600 leave Alice\n@5000 create Bob /lock Bob ephemeral', 'holds the lock: Bob'],
      ['@600 delete Bob /lock\n@700 create Bob /lock Bob ephemeral', 'holds the lock: Bob'],
      [
        '@600 freeze Alice\n@4900 thaw Alice\n@5200 create Bob /lock Bob ephemeral',
        'holds the lock: Bob',
      ],
    ],
  },
  'first-leader': {
    best: '@600 set Alice /hello 42\n@600.45 crash 3',
    nearMisses: [
      ['@600 set Alice /hello 42\n@602 crash 3', 'Server 2 leads'],
      ['@600 crash 2 3\n@700 start 2', 'Server 2 leads'],
      ['@600 crash 2 3', 'There is no leader'],
    ],
  },
  'no-answer': {
    best: '@600 set Alice /hello 42\n@600.8 crash 2',
    others: [
      '@600 delete Alice /hello\n@600.8 crash 2',
      '@600 set Alice /hello 41\n@600.8 crash 2',
    ],
    nearMisses: [
      ['@600 set Alice /hello 42\n@600.1 crash 2', 'was not committed'],
      ['@600 set Alice /hello 42\n@610 crash 2', 'Every write was answered'],
      ['@600 set Alice /missing 1\n@600.8 crash 2', 'refused it'],
      ['@600 set Alice /hello 41\n@600.1 crash 2', 'was not committed'],
    ],
  },
  'lost-write': {
    best: '@600 wipe 1\n@602 start 1 2',
    nearMisses: [
      ['@600 crash 1\n@602 start 1 2', 'has every acknowledged write'],
      ['@600 start 2\n@900 wipe 1\n@901 start 1', 'has every acknowledged write'],
      ['@600 wipe 1 3', 'There is no leader'],
    ],
  },
};
