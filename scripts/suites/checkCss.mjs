/** Checks the built style sheets against `browsers.json` with MDN's compatibility data, as ESLint checks the scripts. */

import { readdirSync, readFileSync } from 'node:fs';
import { parse } from 'postcss';
import { AUDIENCE_CHUNKS, browsers, compatData, isSupported } from '../config/browserSupport.js';

const FOLDER = 'dist/app/assets';
const { properties, selectors, types, 'at-rules': atRules } = compatData.css;

/** An older browser ignores these, and the page stays usable. */
const OPTIONAL = [
  'align-content: start',
  'cursor',
  'field-sizing',
  'forced-color-adjust',
  'overflow-anchor',
  'overscroll-behavior',
  'resize',
  'scrollbar-color',
  'scrollbar-gutter',
  'scrollbar-width',
  'text-wrap',
];
/** On an audience's page it only tints a hovered button. */
const OPTIONAL_FOR_AUDIENCE = ['color-mix()'];

const namesIn = (text, pattern) => [...text.matchAll(pattern)].map(([, name]) => name);
const FUNCTIONS = { ...types, ...types.color, ...types.gradient };

/** Pairs of a name and its compatibility data, if there is any. */
function featuresOf(node) {
  if (node.type === 'atrule') return [[`@${node.name}`, atRules[node.name]]];
  if (node.type === 'rule')
    return namesIn(node.selector, /:([a-z][a-z-]*)/g).map((name) => [`:${name}`, selectors[name]]);
  if (node.type !== 'decl') return [];
  const { prop, value } = node;
  const property = properties[prop];
  return [
    [prop, property],
    [
      'content: "…" / "…"',
      prop === 'content' && /"\s*\//.test(value) ? property.alt_text : undefined,
    ],
    ...namesIn(value, /([a-z-]+)/g).map((word) => [`${prop}: ${word}`, property?.[word]]),
    ...namesIn(value, /([a-z-]+)\(/g).map((name) => [`${name}()`, FUNCTIONS[name]]),
  ];
}

/** A fallback comes first, with or without a prefix. */
const hasFallback = (node) =>
  node.type === 'decl' &&
  node.parent.nodes
    .slice(0, node.parent.index(node))
    .some(({ prop }) => prop?.replace(/^-\w+-/, '') === node.prop);

const isGuarded = ({ parent }) =>
  parent !== undefined && (parent.name === 'supports' || isGuarded(parent));

const problems = new Set();
for (const file of readdirSync(FOLDER).filter((name) => name.endsWith('.css'))) {
  const isAudience = AUDIENCE_CHUNKS.test(file);
  parse(readFileSync(`${FOLDER}/${file}`, 'utf8')).walk((node) => {
    if (hasFallback(node) || isGuarded(node)) return;
    for (const [name, feature] of featuresOf(node)) {
      const versions =
        isAudience && !OPTIONAL_FOR_AUDIENCE.includes(name) ? browsers.audience : browsers.app;
      const isOptional = OPTIONAL.includes(name) || OPTIONAL.includes(node.prop);
      if (feature?.__compat !== undefined && !isOptional && !isSupported(feature, versions))
        problems.add(`${file}: ${name} is not in all of ${JSON.stringify(versions)}.`);
    }
  });
}
for (const problem of problems) console.error(problem);
process.exitCode = problems.size > 0 ? 1 : 0;
