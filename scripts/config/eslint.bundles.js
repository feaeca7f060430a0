/**
 * Checks the built bundles against `browsers.json`, with ESLint's own rules and MDN's compatibility data.
 * eslint-plugin-compat knows neither static methods such as `AbortSignal.any` nor the methods of instances.
 */
import { AUDIENCE_CHUNKS, browsers, compatData, isSupported } from './browserSupport.js';

const { api, javascript } = compatData;

/** Used only after a check that they exist. */
const GUARDED = [
  'asyncDispose',
  'cancelIdleCallback',
  'captureStackTrace',
  'checkVisibility',
  'estimate',
  'fromHex',
  'getComposedRanges',
  'requestIdleCallback',
  'scheduling',
  'Segmenter',
  'setImmediate',
  'toHex',
  'wakeLock',
];
/** Methods of our own classes or of libraries, which share their name with a newer one of the platform. */
const NAMESAKES = [
  'bytes',
  'difference',
  'dispose',
  'drop',
  'getName',
  'in',
  'number',
  'resize',
  'silent',
  'take',
  'toArray',
  'zip',
];

const LOOKBEHIND = String.raw`/\(\?<[=!]/`;
/** The parser rejects everything after ES2022. The bundler turns a pattern that is too new into a string. */
const SYNTAX = [
  ['StaticBlock', javascript.classes.static.initialization_blocks],
  [
    `Literal[raw=${LOOKBEHIND}], TemplateElement[value.raw=${LOOKBEHIND}]`,
    javascript.regular_expressions.lookbehind_assertion,
  ],
  // Only fixed patterns: tinykeys builds one for a kind of shortcut that we do not use.
  [
    '[callee.name=RegExp][arguments.0.expressions.length=0][arguments.1.quasis.0.value.raw=/v/]',
    javascript.builtins.RegExp.unicodeSets,
  ],
];

const membersOf = (feature) =>
  Object.entries(feature).filter(
    ([name, member]) => member.__compat && /^[a-z\d]+(_static)?$/i.test(name),
  );
const TYPES = [...membersOf(api), ...membersOf(javascript.builtins)];
const SINGLETONS = {
  Window: 'window',
  Navigator: 'navigator',
  Document: 'document',
  Crypto: 'crypto',
  Performance: 'performance',
};
const MEMBERS = TYPES.flatMap(([type, members]) =>
  membersOf(members).map(([name, feature]) => ({
    object: SINGLETONS[type] ?? type,
    property: name.replace('_static', ''),
    feature,
  })),
);

/** Experimental features have many everyday names, and TypeScript does not know them anyway. */
const isInEveryEngine = (feature) =>
  isSupported(feature, { safari: '999', chrome: '999', firefox: '999' });

function rulesFor(versions) {
  const message = `Not in all of ${JSON.stringify(versions)}.`;
  const isMissing = (name, feature) => !GUARDED.includes(name) && !isSupported(feature, versions);
  const globals = new Set(
    [...TYPES, ...membersOf(api.Window)]
      .filter((entry) => isMissing(...entry))
      .map(([name]) => name),
  );
  const missing = MEMBERS.filter(({ property, feature }) => isMissing(property, feature));
  const present = MEMBERS.filter(({ feature }) => isSupported(feature, versions));
  // A bundle has no types, so a method counts as missing if no supported type has one of that name.
  const known = new Set([...NAMESAKES, ...present.map(({ property }) => property)]);
  const methods = missing
    .filter(
      ({ object, property, feature }) =>
        !globals.has(object) && !known.has(property) && isInEveryEngine(feature),
    )
    .map(({ property }) => property);
  const selectors = [
    ...SYNTAX.filter(([, feature]) => !isSupported(feature, versions)).map(
      ([selector]) => selector,
    ),
    `CallExpression[optional=false] > MemberExpression.callee[computed=false] > Identifier.property[name=/^(${methods.join('|')})$/]`,
  ];
  const properties = new Map(
    missing.map(({ object, property }) => [`${object}.${property}`, { object, property, message }]),
  );
  return {
    'no-restricted-globals': ['error', ...[...globals].map((name) => ({ name, message }))],
    'no-restricted-properties': [
      'error',
      ...[...properties.values()].filter(({ object }) => !globals.has(object)),
    ],
    'no-restricted-syntax': ['error', ...selectors.map((selector) => ({ selector, message }))],
  };
}

/** A recording's player has its scripts inside its HTML file. Its data is a script element too, but empty. */
const inlineScripts = {
  preprocess: (html) =>
    [...html.matchAll(/<script\b[^>]*>(.*?)<\/script>/gs)].map(([, text], index) => ({
      text,
      filename: `${index}.js`,
    })),
  postprocess: (messages) => messages.flat(),
};

export default [
  { files: ['**/recording-player.html'], processor: inlineScripts },
  {
    languageOptions: { ecmaVersion: 2022 },
    linterOptions: { reportUnusedDisableDirectives: 'off' },
    rules: rulesFor(browsers.app),
  },
  {
    files: [['**/*.js', (file) => AUDIENCE_CHUNKS.test(file)]],
    rules: rulesFor(browsers.audience),
  },
];
