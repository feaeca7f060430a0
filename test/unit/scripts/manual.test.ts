/** The Docs page shows every Markdown file of the manual, with working links. */

import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { renderManualPage } from '../../../scripts/vite/manual.ts';
import { parseDocsHash, SECTIONS } from '../../../src/entries/docs/contents.ts';
import { CHAPTERS } from '../extras/lab/lessons/readCourse.ts';

const FILES = [
  ...readdirSync('docs', { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.md'))
    .map((file) => `docs/${file.replaceAll('\\', '/')}`),
  'CHANGELOG.md',
  'CONTRIBUTING.md',
];
const pages = new Map(
  FILES.map((file) => [
    file.replaceAll(/^docs\/|\.md$/g, '').toLowerCase(),
    renderManualPage(readFileSync(file, 'utf8'), file, true).html,
  ]),
);

function isBroken(hash: string): boolean {
  const { page, heading } = parseDocsHash(hash);
  const html = pages.get(page);
  return html === undefined || (heading !== null && !html.includes(`id="${heading}"`));
}

test('the table of contents lists every page once', () => {
  expect(SECTIONS.flatMap((section) => section.pages).toSorted()).toEqual([...pages.keys()].sort());
});

test('the README groups the pages as the app does', () => {
  const rows = readFileSync('README.md', 'utf8').matchAll(/^\| (.+?) +\| (\[.+)/gm);
  const groups = Array.from(rows, ([, title, links = '']) => ({
    title,
    pages: Array.from(links.matchAll(/\]\((?:docs\/)?(.+?)\.md\)/g), ([, page = '']) =>
      page.toLowerCase(),
    ),
  }));
  expect(groups).toEqual(SECTIONS);
});

test('every link between pages leads to a page and a heading that exist', () => {
  const links = [...pages.values()].flatMap((html) =>
    Array.from(html.matchAll(/href="(#[^"]*)"/g), ([, hash = '']) => hash),
  );
  expect(links.length).toBeGreaterThan(50);
  expect(links.filter(isBroken)).toEqual([]);
});

test('every link from the app leads to a page and a heading that exist', () => {
  const links = readdirSync('src', { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.(ts|svelte)$/.test(file))
    .flatMap((file) => [...readFileSync(`src/${file}`, 'utf8').matchAll(/docsUrl\('(.+?)'\)/g)])
    .map(([, path]) => `#docs/${path}`);
  expect(links.length).toBeGreaterThan(0);
  expect(links.filter(isBroken)).toEqual([]);
});

test('the pages and sections that commands name in their output exist', () => {
  const printed = ['sharing', 'hosting', 'server', 'authentication#in-tests'];
  expect(printed.filter((path) => isBroken(`#docs/${path}`))).toEqual([]);
});

test('HTML in a page is shown as text, and a link to a source file is not a link', () => {
  const { html } = renderManualPage('Use <room> in [a test](../test/a.py).', 'docs/a.md', true);
  expect(html).toBe('<p>Use &#60;room&#62; in a test.</p>\n');
});

test('the offline file leaves images out', () => {
  expect(renderManualPage('![A room](images/room.png)', 'docs/a.md', false).html).toBe('<p></p>\n');
});

test('every question in Concepts links to a lesson that exists', () => {
  const ids = CHAPTERS.flatMap(({ lessons }) => lessons.map(({ id }) => id));
  const answers = (pages.get('concepts') ?? '')
    .split(/(?=<h[23] )/)
    .filter((html) => html.includes('?</h'));
  expect(answers.length).toBeGreaterThan(10);
  for (const html of answers)
    expect(ids).toContain(/href="\.\/learn\.html#lesson=(.+?)"/.exec(html)?.[1]);
});

test('a link to a lesson stays within the offline file', () => {
  const markdown = '[Lesson](http://127.0.0.1:8080/learn#lesson=partition)';
  expect(renderManualPage(markdown, 'docs/a.md', false).html).toContain('href="#lesson=partition"');
});
