/** The layers of src/, lowest first. Each may import only itself and the layers before it. */
const LAYERS = [
  'common',
  'os',
  'host',
  'simulation',
  'membership',
  'hash-table',
  'node',
  'lua',
  'runtime',
  'plugins',
  'scenario',
  'history',
  'analysis',
  'course',
  'recording',
  'server',
  'application',
  'run',
  'explain',
  'search',
  'viewer',
  'shell',
  'watchdog',
  'inputs',
  'outputs',
  'charts',
  'comparison',
  'api',
  'cli',
];
/** The same rule for the directories of src/scenario. */
const SCENARIO_LAYERS = [
  'values',
  'sections',
  'generated',
  'model',
  'validate',
  'builder',
  'schema',
  'formats',
  'fluent',
];
/** Every folder of these directories, lowest first. A subfolder is a layer of its own, and '' is the root. */
const FOLDER_LAYERS = {
  membership: ['core/', 'heartbeat/', 'swim/table/', 'swim/', 'phi/', ''],
  'hash-table': [
    'data/',
    'clock/',
    'ring/placement/',
    'ring/consensus/',
    'ring/',
    'index/',
    'messages/',
    'conflicts/',
    'storage/',
    'storage/lsm/',
    'replica/',
    'repair/',
    'streaming/',
    'store/',
    'requests/',
    'requests/linearizable/',
    'requests/eventual/',
    '',
  ],
  node: [
    '',
    'client/cache/',
    'client/',
    'cluster/client-service/',
    'cluster/',
    'redis/protocol/',
    'redis/commands/',
    'redis/procedures/',
    'redis/',
    'redis/sandbox/',
  ],
  plugins: ['running/', 'definition/', 'async/', 'loading/'],
  explain: [
    'format/',
    'trace/',
    'diagram/',
    'model/',
    'render/',
    'evidence/',
    'network/',
    'hints/',
    'disruptions/',
    'overload/',
    'operations/',
    'consistency/',
    'membership/',
    'table/',
    'story/',
    'stabilization/',
    'apps/',
    'course/',
    'events/',
    'cause/',
    'checks/',
    'diff/',
    '',
  ],
};
/** Entry points, which nothing imports. */
const ENTRIES =
  '^src/(plugins/async/entry|cli/(course-)?main|index|api/client/index|jest/(index|vitest|simulated/vitest-expect)|viewer/(page|simulator|playground/(playground|reader))|simulation/no-entropy|lua/binary\\.browser)\\.ts$';
const PACKAGES = ['npm', 'npm-dev', 'core'];

function layered(root, layers) {
  return layers.map((layer, index) => ({
    name: `imports-of-${layer}`,
    severity: 'error',
    from: { path: `^${root}/${layer}/` },
    to: { path: `^${root}/`, pathNot: `^${root}/(${layers.slice(0, index + 1).join('|')})/` },
  }));
}

function layeredFolders([directory, folders]) {
  const filesIn = (some) => `^src/${directory}/(${some.join('|')})[^/]+$`;
  return [
    ...folders.map((folder, index) => ({
      name: `layers-of-${directory}`,
      severity: 'error',
      from: { path: filesIn([folder]) },
      to: { path: `^src/${directory}/`, pathNot: filesIn(folders.slice(0, index + 1)) },
    })),
    {
      name: 'folder-has-a-layer',
      severity: 'error',
      from: { path: `^src/${directory}/`, pathNot: filesIn(folders) },
      to: {},
    },
  ];
}

/** @type {import('dependency-cruiser').IConfiguration} */
module.exports = {
  forbidden: [
    { name: 'no-cycles', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'no-orphans',
      severity: 'error',
      from: { orphan: true, path: '^src/', pathNot: ENTRIES },
      to: {},
    },
    ...layered('src', LAYERS),
    ...layered('src/scenario', SCENARIO_LAYERS),
    ...Object.entries(FOLDER_LAYERS).flatMap(layeredFolders),
    {
      name: 'core-layers-are-apart',
      comment: 'Each runs on the Host interface alone, and src/node connects them.',
      severity: 'error',
      from: { path: '^src/(membership|hash-table)/' },
      to: { path: '^src/', pathNot: '^src/(common|host|$1)/' },
    },
    {
      name: 'node-knows-no-simulator',
      severity: 'error',
      from: { path: '^src/node/' },
      to: { path: '^src/simulation/' },
    },
    {
      name: 'application-and-server-are-apart',
      comment: 'Simulated and real hosts are independent implementations.',
      severity: 'error',
      from: {
        path: '^src/(application|run|explain|search|viewer|shell|watchdog|inputs|outputs|api)/',
        pathNot: '^src/api/client/',
      },
      to: { path: '^src/(server|api/client)/' },
    },
    {
      name: 'server-uses-the-node-boundary',
      comment: 'Use a command (node/cluster/commands.ts) or a query, so that replay stays exact.',
      severity: 'error',
      from: { path: '^src/(server|cli)/' },
      to: { path: '^src/node/cluster/(active-node|session|identity-store)\\.ts$' },
    },
    {
      name: 'only-node-server-creates-a-node',
      severity: 'error',
      from: { path: '^src/(server|cli)/', pathNot: '^src/server/node-server\\.ts$' },
      to: { path: '^src/node/cluster/cluster-node\\.ts$' },
    },
    {
      name: 'library-does-not-import-cli',
      severity: 'error',
      from: { path: '^src/(jest/|index\\.ts$)' },
      to: { path: '^src/cli/' },
    },
    {
      name: 'library-does-not-import-jest',
      severity: 'error',
      from: { path: '^src/index\\.ts$' },
      to: { path: '^src/jest/' },
    },
    {
      name: 'pure-layers-use-no-packages',
      severity: 'error',
      from: {
        path: '^src/(host|simulation|membership|hash-table|node|plugins/running|history|analysis|course|recording|application|run|explain|search)/',
        pathNot: '^src/(course/submissions|run/async)/',
      },
      to: {
        dependencyTypes: PACKAGES,
        pathNot: 'node_modules/((@types/)?seedrandom|@noble/hashes)/',
      },
    },
    {
      name: 'viewer-draws-with-d3',
      severity: 'error',
      from: { path: '^src/viewer/', pathNot: '^src/viewer/playground/' },
      to: { dependencyTypes: PACKAGES, pathNot: 'node_modules/(@types/)?d3-' },
    },
    {
      name: 'playground-has-an-editor',
      severity: 'error',
      from: { path: '^src/viewer/playground/' },
      to: { dependencyTypes: PACKAGES, pathNot: 'node_modules/@(codemirror|lezer)/' },
    },
  ],
  options: {
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    doNotFollow: { path: 'node_modules' },
  },
};
