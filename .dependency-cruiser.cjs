/** The layers of src/, lowest first. Each may import only itself and the layers before it. */
const LAYERS = [
  'common',
  'check',
  'node',
  'lua',
  'simulation',
  'apps',
  'scenario',
  'plugins',
  'history',
  'analysis',
  'course',
  'recording',
  'server',
  'client',
  'experiment',
  'search',
  'page',
  'io',
  'cli',
];
/** The same rule for the directories of src/scenario. */
const SCENARIO_LAYERS = [
  'parts',
  'generated',
  'model',
  'validate',
  'builder',
  'schema',
  'formats',
  'fluent',
];
/** Every folder of src/node, lowest first. A subfolder is a layer of its own, and '' is the root. */
const NODE_LAYERS = [
  'base/',
  'data/',
  'host/',
  'clock/',
  'membership/core/',
  'membership/heartbeat/',
  'membership/swim/table/',
  'membership/swim/',
  'membership/phi/',
  'membership/',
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
  'plugin/',
  'client/cache/',
  'client/',
  'cluster/client-service/',
  'cluster/',
  'redis/protocol/',
  'redis/commands/',
  'redis/procedures/',
  'redis/',
  'redis/sandbox/',
];
/** The only parts of src/node that the simulation kernel may use. */
const HOST =
  'node/(host/(host|table|procedure|stored-record)|base/(sorted-map|message|address|fields|events|fingerprint))\\.ts$';
/** Entry points, which nothing imports. */
const ENTRIES =
  '^src/(apps/runtime/plugin/entry|cli/(course-)?main|index|client/index|jest/(index|vitest)|page/(page|simulator|playground/(playground|reader))|simulation/no-entropy|lua/binary\\.browser)\\.ts$';
const PACKAGES = ['npm', 'npm-dev', 'core'];

function layered(root, layers) {
  return layers.map((layer, index) => ({
    name: `imports-of-${layer}`,
    severity: 'error',
    // These modules are bundled into users' programs, not into the simulator.
    from: { path: `^${root}/${layer}/`, pathNot: '^src/apps/modules/' },
    to: { path: `^${root}/`, pathNot: `^${root}/(${layers.slice(0, index + 1).join('|')})/` },
  }));
}

/** Matches the files that are directly in one of some folders of src/node. */
function nodeFilesIn(folders) {
  return `^src/node/(${folders.join('|')})[^/]+$`;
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
    ...NODE_LAYERS.map((layer, index) => ({
      name: 'layers-of-node',
      severity: 'error',
      from: { path: nodeFilesIn([layer]) },
      to: { path: '^src/node/', pathNot: nodeFilesIn(NODE_LAYERS.slice(0, index + 1)) },
    })),
    {
      name: 'node-folder-has-a-layer',
      severity: 'error',
      from: { path: '^src/node/', pathNot: nodeFilesIn(NODE_LAYERS) },
      to: {},
    },
    {
      name: 'simulation-knows-no-protocol',
      comment: 'The kernel interacts with nodes only through the Host interface.',
      severity: 'error',
      from: { path: '^src/simulation/' },
      to: { path: '^src/node/', pathNot: `^src/${HOST}` },
    },
    {
      name: 'experiment-and-server-are-apart',
      comment: 'Simulated and real hosts are independent implementations.',
      severity: 'error',
      from: { path: '^src/(experiment|search|page|io)/' },
      to: { path: '^src/(server|client)/' },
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
      from: { path: '^src/(jest/|deprecated\\.ts$|index\\.ts$)' },
      to: { path: '^src/cli/' },
    },
    {
      name: 'pure-layers-use-no-packages',
      severity: 'error',
      from: { path: '^src/(node|simulation|history|analysis|course|recording|experiment|search)/' },
      to: { dependencyTypes: PACKAGES, pathNot: 'node_modules/(@types/)?seedrandom/' },
    },
    {
      name: 'page-draws-with-d3',
      severity: 'error',
      from: { path: '^src/page/', pathNot: '^src/page/playground/' },
      to: { dependencyTypes: PACKAGES, pathNot: 'node_modules/(@types/)?d3-' },
    },
    {
      name: 'playground-has-an-editor',
      severity: 'error',
      from: { path: '^src/page/playground/' },
      to: { dependencyTypes: PACKAGES, pathNot: 'node_modules/@(codemirror|lezer)/' },
    },
  ],
  options: {
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    doNotFollow: { path: 'node_modules' },
  },
};
