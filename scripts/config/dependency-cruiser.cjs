/** The import rules of `src`. docs/internals/architecture.md describes the folders. */

const { readdirSync } = require('node:fs');
const { join } = require('node:path');
const { PUBLIC_MODULES } = require('./publicModules.cjs');

/** For each folder, its subfolders in order. A subfolder may import only from those listed before it. */
const LAYERS = {
  src: [
    'core',
    'client',
    'faults',
    'events',
    'inspect',
    'room',
    'platform',
    'roomServer',
    'testing',
    'cli',
    'ui',
    'extras',
    'entries',
  ],
  'src/core': [
    'base',
    'wire',
    'tree',
    'ports',
    'config',
    'sasl',
    'storage',
    'election',
    'server',
    'quorum',
    'admin',
  ],
  'src/events': ['recording', 'model', 'narration'],
  'src/events/narration': ['words', 'sentences', 'replay', 'headline', 'cards', 'rows'],
  'src/inspect': ['data', 'runs'],
  'src/room': ['membership', 'transport', 'control', 'session', 'demo', 'audience', 'member'],
  'src/platform/browser': ['disk', 'net', 'worker', 'guest'],
  'src/ui': ['base', 'snapshot', 'state', 'views', 'panels', 'pages'],
  'src/ui/base': ['util', 'rooms', 'design', 'shell', 'scheduling'],
  'src/ui/views': [
    'znodes',
    'timeline',
    'logs',
    'inside',
    'explain',
    'headline',
    'messages',
    'cluster',
    'replay',
    'workspace',
  ],
  'src/ui/panels': [
    'data',
    'history',
    'storage',
    'console',
    'staging',
    'recording',
    'guide',
    'guests',
    'invite',
    'demo',
  ],
  'src/ui/panels/data': [
    'subtree',
    'change',
    'importing',
    'marks',
    'tree',
    'state',
    'notices',
    'search',
    'editor',
    'dialogs',
  ],
  'src/ui/pages': ['film', 'check', 'audience', 'room'],
  'src/extras': ['lab', 'diagnose', 'simulate'],
  'src/extras/lab/pages': ['lab', 'learn'],
  'src/entries': ['inspector', 'docs', 'home'],
};

const forbid = (name, from, to) => ({ name, severity: 'error', from, to });

function layerRules([folder, layers]) {
  const entries = readdirSync(join(__dirname, '../..', folder), { withFileTypes: true });
  const unlisted = entries.find((entry) => entry.isDirectory() && !layers.includes(entry.name));
  if (unlisted !== undefined) throw new Error(`Add ${folder}/${unlisted.name} to LAYERS.`);
  return layers.map((layer, index) =>
    forbid(
      `${folder}/${layer} imports only from earlier layers`,
      { path: `^${folder}/${layer}/` },
      { path: `^${folder}/`, pathNot: `^${folder}/(${layers.slice(0, index + 1).join('|')})/` },
    ),
  );
}

const toPattern = (module) =>
  module.endsWith('**') ? module.replace('**', '.+') : `${module.replace('*', '[^/]+')}\\.ts`;

/** Each product of `extras` has its logic, its `pages` and its code for `node`. */
const PAGES = [
  '^src/ui/',
  '^src/extras/[^/]+/pages/',
  '^src/entries/(?!(tabkeeper|testing)\\.ts$)',
];
const FOR_NODE = [
  '^src/(roomServer|testing|cli)/',
  '^src/extras/[^/]+/node/',
  '^src/entries/(tabkeeper|testing)\\.ts$',
];

const publicPaths = Object.entries(PUBLIC_MODULES).map(
  ([folder, modules]) => `^src/${folder}/(${modules.map(toPattern).join('|')})$`,
);

module.exports = {
  forbidden: [
    ...Object.entries(LAYERS).flatMap(layerRules),
    forbid(
      'other folders import only public modules',
      { path: '^src/(extras/[^/]+|[^/]+)/', pathNot: '^src/entries/' },
      { path: '^src/', pathNot: ['^src/$1/', ...publicPaths] },
    ),
    forbid(
      'entries import only the parts that they combine, and public modules',
      { path: '^src/entries/' },
      { path: '^src/', pathNot: ['^src/(entries|extras|ui|cli)/', ...publicPaths] },
    ),
    forbid('code for Node imports no page', { path: FOR_NODE }, { path: PAGES }),
    forbid(
      'a product’s logic imports neither pages nor code for Node',
      { path: '^src/extras/[^/]+/(?!(pages|node)/)' },
      { path: [...PAGES, ...FOR_NODE, '^src/platform/node/'] },
    ),
    forbid(
      'the log reader needs no room and no platform',
      { path: '^src/extras/diagnose/(?!(pages|node)/)' },
      { path: '^src/(room|platform|extras/lab)/' },
    ),
    forbid(
      'platforms do not import each other',
      { path: '^src/platform/([^/]+)/' },
      { path: '^src/platform/', pathNot: '^src/platform/$1/' },
    ),
    forbid(
      'pages never import a server or code for Node',
      { path: PAGES },
      {
        path: [
          '^src/(core/(config|storage|election|server|quorum)|platform/(node|sim))/',
          ...FOR_NODE,
        ],
      },
    ),
    // This tool cannot see names behind an entry file, so oxlint.json keeps the same files from importing `Timeline`.
    forbid(
      'what describes the cluster reads only its snapshot',
      {
        path: [
          '^src/ui/views/headline/[^/]+\\.ts$',
          '^src/ui/views/cluster/(peerLinks|roomLinks|strands)\\.ts$',
          '^src/ui/views/cluster/(ServerCard|Strands)\\.svelte$',
          '^src/ui/panels/(guide/hintSteps|demo/(demoHeadline|suggestions))\\.ts$',
          '^src/ui/pages/room/(ownServer\\.ts|roleIcon\\.ts|OwnServer\\.svelte)$',
        ],
      },
      {
        path: [
          '^src/(platform|room/member|ui/state)/',
          '^src/room/membership/admin\\.ts$',
          '^src/ui/snapshot/roomReports\\.ts$',
        ],
      },
    ),
    forbid(
      'headlines and cards read only their snapshot',
      { path: '^src/events/narration/(headline|cards)/' },
      { path: '^src/events/model/timeline/timeline\\.ts$' },
    ),
    forbid(
      'code for Node loads no other platform',
      { path: FOR_NODE },
      { path: '^src/platform/(browser|sim)/', dependencyTypesNot: ['type-only'] },
    ),
    forbid(
      'tabkeeper/playwright does not load tabkeeper/testing',
      { path: '^src/testing/playwright/' },
      { path: '^src/testing/[^/]+$' },
    ),
    forbid(
      'platforms do not import the inspector',
      { path: '^src/platform/' },
      { path: '^src/inspect/' },
    ),
    forbid('no cycles', {}, { circular: true, viaOnly: { dependencyTypesNot: ['type-only'] } }),
    forbid(
      'the core imports no package but pure hashes and gzip',
      { path: '^src/core/' },
      { path: 'node_modules', pathNot: 'node_modules/(@noble/hashes|fflate)/' },
    ),
    forbid(
      'simple-peer stays behind one module',
      { path: '^src/', pathNot: '^src/platform/browser/net/simplePeer[A-Za-z]*\\.ts$' },
      { path: 'node_modules/simple-peer' },
    ),
    forbid('shipped code does not import tests', { path: '^src/' }, { path: '^(test|scripts)/' }),
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsConfig: { fileName: 'tsconfig.json' },
    tsPreCompilationDeps: true,
    enhancedResolveOptions: { extensions: ['.ts', '.svelte', '.js', '.json'] },
  },
};
