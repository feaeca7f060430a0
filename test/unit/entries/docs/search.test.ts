/** The search, over the real manual and course. */

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { renderManualPage } from '../../../../scripts/vite/manual.ts';
import { SECTIONS } from '../../../../src/entries/docs/contents.ts';
import { createSearch } from '../../../../src/entries/docs/searchIndex.ts';
import {
  listLessonSections,
  splitIntoSections,
} from '../../../../src/entries/docs/searchSections.ts';
import { CHAPTERS } from '../../extras/lab/lessons/readCourse.ts';
import { FURTHER_QUESTIONS, LATER_QUESTIONS, TUNING_QUESTIONS } from './questions.ts';

function readPage(name: string): ReturnType<typeof splitIntoSections> {
  const isInRoot = name === 'changelog' || name === 'contributing';
  const file = isInRoot ? `${name.toUpperCase()}.md` : `docs/${name}.md`;
  const markdown = readFileSync(file, 'utf8');
  const title = /^# (.+)/.exec(markdown)?.[1] ?? name;
  return splitIntoSections(name, title, renderManualPage(markdown, file, false).html);
}

const search = createSearch([
  ...SECTIONS.flatMap(({ pages }) => pages.flatMap(readPage)),
  ...listLessonSections(CHAPTERS),
]);
const findLinks = (query: string): readonly string[] => search(query).map(({ href }) => href);

it.each([
  ['How does an observer learn the election result?', 'observer-joins'],
  ['How does QuorumVerifier check whether a set contains a quorum?', 'quorum-verifier'],
  ['What is wrong with computing the new epoch after an election?', 'epoch-quorum'],
  ['What problem does the calculation of the new epoch have?', 'epoch-quorum'],
])('answers "%s" with a lesson', (query, id) => {
  expect(findLinks(query)[0]).toContain(`learn.html#lesson=${id}`);
});

it.each([
  ['how do I back up my data', /backup-and-restore|back-up/],
  ['remove a server', /reconfiguration#.*remove/],
  ['why does a refused write get a zxid', /refused-write/],
  ['how long until a hung leader is noticed', /hung-leader/],
  ['replace a server with a lost disk', /replace-a-server-with-a-lost-disk/],
  ['round or epoch', /round-or-epoch/],
  ['add a server', /add-a-server/],
  ['change the port', /hosting#change-the-port/],
  ['keyboard shortcuts', /keyboard-shortcuts/],
  ['lose a reply', /a-lost-reply-or-request/],
])('answers "%s" in the first three hits', (query, answer) => {
  expect(findLinks(query).slice(0, 3).join(' ')).toMatch(answer);
});

it('finds a Java name by its words', () => {
  expect(findLinks('quorum verifier').slice(0, 2)).toEqual([
    '#docs/concepts#quorum',
    './learn.html#lesson=quorum-verifier&step=1',
  ]);
});

it.each(['stop sharing', 'Stop-sharing'])('finds the section named "%s" first', (query) => {
  expect(findLinks(query)[0]).toBe('#docs/security#stop-sharing');
});

it('finds Wi-Fi with and without its hyphen', () => {
  expect(findLinks('wifi').join()).toContain('#docs/sharing');
  expect(findLinks('wifi')).toEqual(findLinks('Wi-Fi'));
});

it('ranks the guide and the lessons on TRUNC above the compatibility notes', () => {
  const links = findLinks('TRUNC');
  const notesIndex = links.findIndex((href) => /^#docs\/(fidelity|upgrading|changelog)/.test(href));
  const above = notesIndex < 0 ? links : links.slice(0, notesIndex);
  expect(links[0]).toContain('#lesson=synchronisation');
  expect(above).toContain('#docs/guide#watch-a-server-catch-up');
  expect(above.join()).toContain('#lesson=catching-up');
});

it('ranks equal text by its page', () => {
  const pages = ['fidelity', 'server', 'concepts'];
  const sections = pages.flatMap((page) => splitIntoSections(page, 'Title', '<p>A zebra.</p>'));
  expect(createSearch(sections)('zebra').map(({ href }) => href)).toEqual([
    '#docs/concepts',
    '#docs/server',
    '#docs/fidelity',
  ]);
});

it('still finds what only the compatibility notes say', () => {
  expect(findLinks('crossed-dials')[0]).toMatch(/^#docs\/fidelity#/);
});

it('leads to the step of a lesson that has the word, and quotes it without markup', () => {
  const hit = search('termPredicate').find(({ pageTitle }) => pageTitle === 'Lesson');
  expect(hit?.href).toBe('./learn.html#lesson=rounds-and-votes&step=4');
  expect(hit?.excerpt.match).toBe('termPredicate.');
});

it('does not quote the answers of a lesson', () => {
  expect(JSON.stringify(listLessonSections(CHAPTERS))).not.toContain('It stays forever');
});

it('lists the partial matches of a short query after the full ones', () => {
  const find = createSearch([
    ...splitIntoSections('concepts', 'Zebra', '<p>A zebra.</p>'),
    ...splitIntoSections('changelog', 'Title', '<p>A zebra and a lion.</p>'),
  ]);
  expect(find('zebra lion').map(({ href }) => href)).toEqual(['#docs/changelog', '#docs/concepts']);
});

it('ranks Internals as low as the changelog', () => {
  const internals = SECTIONS.find(({ title }) => title === 'Internals')?.pages ?? [];
  const boosts = internals.map((page) => readPage(page)[0]?.boost);
  expect(new Set(boosts)).toEqual(new Set([readPage('changelog')[0]?.boost]));
});

it('ranks a user’s page above an internal one, unless that matches more words or more of its heading', () => {
  const filler = 'Other words. '.repeat(200);
  const find = createSearch([
    ...splitIntoSections('internals/tests', 'Tests', '<p>Zebra, zebra, zebra and a lion.</p>'),
    ...splitIntoSections('contributing', 'Giraffes', '<p>Zebra, zebra.</p>'),
    ...splitIntoSections('upgrading', 'Title', `<p>A zebra and a giraffe. ${filler}</p>`),
  ]);
  const findFirst = (query: string): string | undefined => find(query)[0]?.href;
  expect(findFirst('zebra')).toBe('#docs/upgrading');
  expect(findFirst('zebra tiger')).toBe('#docs/upgrading');
  expect(findFirst('Where does the zebra sleep?')).toBe('#docs/upgrading');
  expect(findFirst('zebra lion')).toBe('#docs/internals/tests');
  expect(findFirst('giraffe')).toBe('#docs/contributing');
});

it('reads a page as text, by its headings', () => {
  const { html } = renderManualPage(
    '# T\n\nUse `<id>` & "x".\n\n## A `b`\n\nC',
    'docs/a.md',
    false,
  );
  const sections = splitIntoSections('a', 'T', html);
  expect(
    sections.map(({ href, heading, passages }) => [href, heading, passages[0]?.text.trim()]),
  ).toEqual([
    ['#docs/a', '', 'Use <id> & "x".'],
    ['#docs/a#a-b', 'A b', 'C'],
  ]);
});

const findTopThree = (query: string): string => findLinks(query).slice(0, 3).join(' ');

it.each([...TUNING_QUESTIONS, ...LATER_QUESTIONS, ...FURTHER_QUESTIONS])(
  'answers "%s" in the top three',
  (question, answers) => {
    expect(findTopThree(question)).toMatch(answers);
  },
);

it.each([
  ['ensemble in node', /#an-ensemble-in-node/],
  ['How do I start an ensemble in node?', /#an-ensemble-in-node/],
  ['How do I share a room with people on a call?', /#docs\/sharing/],
  ['hosting', /#docs\/hosting/],
  ['How do I host a room server behind nginx?', /#docs\/hosting/],
  ['How do I restore a server from a backup?', /#backup-and-restore/],
  ['How can I require a password from clients?', /#docs\/authentication/],
])('does not bury the answer to "%s" under Concepts', (question, answer) => {
  expect(findTopThree(question)).toMatch(answer);
});

it.each([
  ['console says Not connected', /#docs\/troubleshooting#the-console-says-not-connected/],
  ['how many phones can join', /#docs\/sharing#how-many-phones-can-join/],
  ['what is the relay', /#docs\/hosting#the-relay/],
  ['disk full', /#docs\/troubleshooting#the-disk-is-full/],
  ['add a server to a running cluster', /#docs\/reconfiguration#add-a-server/],
])('answers a user’s search for "%s" in the top three', (query, answer) => {
  expect(findTopThree(query)).toMatch(answer);
});

it.each([
  ['ephemeral node', /concepts#when-is-an-ephemeral/],
  ['optimistic locking', /concepts#can-two-clients/],
  ['How do I stop two clients from overwriting each other?', /concepts#can-two-clients/],
  ['disconnect or expiry', /disconnected-and-expired$/],
  ['What is loaded from disk after a full restart?', /all-servers-restart$/],
  ['two leaders at once', /concepts#.*split-brain$/],
  ['What happens to my lock if the leader fails?', /concepts#what-happens-to-a-lock/],
  ['What happens when the leader fails?', /concepts#what-happens-when-the-leader/],
  ['what is a znode', /concepts#znode$/],
  ['What’s a session?', /concepts#session$/],
  ['what is a watch', /concepts#watch$/],
  ['watches', /concepts#watch$/],
  ['quorum', /concepts#quorum$/],
  ['qourum', /concepts#quorum$/],
  ['what does the leader do', /concepts#leader$/],
  ['what is an epoch', /concepts#epoch$/],
  ['what does zxid mean', /concepts#zxid$/],
  ['Kafka controller', /concepts#.*kafka/],
  ['Does Kafka still need ZooKeeper?', /concepts#.*kafka/],
  ['Why does a server have three ports?', /concepts#.*three-ports$/],
  ['How can I update several nodes atomically?', /concepts#.*several-znodes/],
  ['Why is the old leader a follower when it comes back?', /concepts#.*former-leader/],
  ['Is a write lost if only one server has it?', /concepts#.*only-one-server/],
  ['backup rest', /#backup-and-restore$/],
  ['BACKUP restorr', /#backup-and-restore$/],
  ['restoring backups', /#backup-and-restore$/],
])('ranks the answer to "%s" first', (query, answer) => {
  expect(findLinks(query)[0]).toMatch(answer);
});

it.each(['election', 'deployment', 'clusters', 'keystore'])(
  'finds "%s" at every letter while it is typed',
  (word) => {
    const find = createSearch(splitIntoSections('a', 'T', `<p>${word}</p>`));
    const prefixes = Array.from(word, (_, at) => word.slice(0, at + 1));
    expect(prefixes.filter((prefix) => find(prefix).length === 0)).toEqual([]);
  },
);

it('highlights a word that matches by its stem', () => {
  expect(search('reconfigEnabled')[0]?.excerpt.match).toContain('reconfigEnabled');
});

it.each(['', '?', '<b>xylophone(</b>', 'what is a xylophone'])(
  'finds nothing for "%s"',
  (query) => {
    expect(findLinks(query)).toEqual([]);
  },
);
