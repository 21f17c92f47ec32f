import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ROOT } from '../support/cli-program';

type Tree = Readonly<Record<string, string>>;

/** The number of errors, and `RULE: FROM -> TO` for each violation. */
interface Report {
  readonly errors: number;
  readonly violations: readonly string[];
}

interface Document {
  readonly summary: {
    readonly error: number;
    readonly violations: readonly {
      readonly from: string;
      readonly to: string;
      readonly rule: { readonly name: string };
    }[];
  };
}

const USES = (path: string) => `import { x } from '${path}';\nexport const y = x;\n`;
const LEAF = 'export const x = 1;\n';

/** A source tree that follows all the rules. */
const CLEAN: Tree = {
  'src/common/errors.ts': LEAF,
  'src/host/host.ts': LEAF,
  'src/node/node.ts': `${USES('../host/host')}import '../common/errors';\n`,
  'src/simulation/random.ts':
    "import seedrandom from 'seedrandom';\nexport const x = seedrandom;\n",
  'src/simulation/simulated-host.ts': `${USES('../host/host')}export * from './random';\n`,
  'src/scenario/model/scenario.ts': USES('../../simulation/simulated-host'),
  'src/scenario/formats/read.ts': USES('../model/scenario'),
  'src/history/run.ts': "export { y as x } from '../scenario/formats/read';\n",
  'src/analysis/counts.ts': "export { x } from '../history/run';\n",
  'src/course/log.ts': "export { x } from '../analysis/counts';\n",
  'src/server/serve.ts': `import 'node:net';\n${USES('../host/host')}`,
  'src/application/application.ts':
    "export { x } from '../course/log';\nexport { y } from '../node/node';\n",
  'src/inputs/files.ts': `import 'node:fs';\n${USES('../application/application')}`,
  'src/cli/main.ts':
    "import 'chalk';\nimport '../server/serve';\nexport { y } from '../inputs/files';\n",
  'src/index.ts': "export { y } from './inputs/files';\n",
};

/** Each case adds files that violate exactly one rule. */
const BROKEN: readonly (readonly [what: string, tree: Tree, violation: string])[] = [
  [
    'common imports host',
    { 'src/common/a.ts': USES('../host/host') },
    'imports-of-common: src/common/a.ts -> src/host/host.ts',
  ],
  [
    'node imports simulation',
    { 'src/node/a.ts': USES('../simulation/random') },
    'node-knows-no-simulator: src/node/a.ts -> src/simulation/random.ts',
  ],
  [
    'node imports only types from simulation',
    { 'src/node/b.ts': "export type { x } from '../simulation/random';\n" },
    'node-knows-no-simulator: src/node/b.ts -> src/simulation/random.ts',
  ],
  [
    'a subdirectory of node imports scenario',
    { 'src/node/client/c.ts': `${USES('../../host/host')}import '../../scenario/formats/read';\n` },
    'imports-of-node: src/node/client/c.ts -> src/scenario/formats/read.ts',
  ],
  [
    'a folder of node imports a higher one',
    { 'src/node/c.ts': USES('./cluster/a'), 'src/node/cluster/a.ts': LEAF },
    'layers-of-node: src/node/c.ts -> src/node/cluster/a.ts',
  ],
  [
    'a folder of node has no layer',
    { 'src/node/other/a.ts': USES('../../host/host') },
    'folder-has-a-layer: src/node/other/a.ts -> src/host/host.ts',
  ],
  [
    'simulation imports protocol code',
    { 'src/simulation/d.ts': "export { y } from '../node/node';\n" },
    'imports-of-simulation: src/simulation/d.ts -> src/node/node.ts',
  ],
  [
    'the hash table imports membership',
    { 'src/hash-table/d.ts': USES('../membership/d'), 'src/membership/d.ts': LEAF },
    'core-layers-are-apart: src/hash-table/d.ts -> src/membership/d.ts',
  ],
  [
    'simulation imports history',
    { 'src/simulation/e.ts': "export { x } from '../history/run';\n" },
    'imports-of-simulation: src/simulation/e.ts -> src/history/run.ts',
  ],
  [
    'the scenario model imports a file format',
    { 'src/scenario/model/f.ts': "export { y } from '../formats/read';\n" },
    'imports-of-model: src/scenario/model/f.ts -> src/scenario/formats/read.ts',
  ],
  [
    'scenario imports history',
    { 'src/scenario/f.ts': USES('../history/run') },
    'imports-of-scenario: src/scenario/f.ts -> src/history/run.ts',
  ],
  [
    'history imports analysis',
    { 'src/history/g.ts': USES('../analysis/counts') },
    'imports-of-history: src/history/g.ts -> src/analysis/counts.ts',
  ],
  [
    'analysis imports application',
    { 'src/analysis/h.ts': USES('../application/application') },
    'imports-of-analysis: src/analysis/h.ts -> src/application/application.ts',
  ],
  [
    'course imports cli',
    { 'src/course/i.ts': "export { y } from '../cli/main';\n" },
    'imports-of-course: src/course/i.ts -> src/cli/main.ts',
  ],
  [
    'inputs imports cli',
    { 'src/inputs/i.ts': "export { y } from '../cli/main';\n" },
    'imports-of-inputs: src/inputs/i.ts -> src/cli/main.ts',
  ],
  [
    'the jest matchers import cli',
    { 'src/jest/index.ts': "export { y } from '../cli/main';\n" },
    'library-does-not-import-cli: src/jest/index.ts -> src/cli/main.ts',
  ],
  [
    'the viewer imports server',
    { 'src/viewer/page.ts': "import '../server/serve';\nexport const x = 1;\n" },
    'application-and-server-are-apart: src/viewer/page.ts -> src/server/serve.ts',
  ],
  [
    'the viewer imports a package other than D3',
    { 'src/viewer/p.ts': "import 'chalk';\n" },
    'viewer-draws-with-d3: src/viewer/p.ts -> node_modules/chalk/index.js',
  ],
  [
    'the playground imports a package other than its editor',
    { 'src/viewer/playground/q.ts': "import 'chalk';\n" },
    'playground-has-an-editor: src/viewer/playground/q.ts -> node_modules/chalk/index.js',
  ],
  [
    'two files import each other',
    {
      'src/analysis/j.ts': USES('./k'),
      'src/analysis/k.ts': "import './j';\nexport const x = 1;\n",
    },
    'no-cycles: src/analysis/j.ts -> src/analysis/k.ts',
  ],
  [
    'node imports a Node.js module',
    { 'src/node/l.ts': "import { readFileSync } from 'node:fs';\nexport { readFileSync };\n" },
    'pure-layers-use-no-packages: src/node/l.ts -> fs',
  ],
  [
    'history imports a package',
    { 'src/history/m.ts': "import chalk from 'chalk';\nexport { chalk };\n" },
    'pure-layers-use-no-packages: src/history/m.ts -> node_modules/chalk/index.js',
  ],
  [
    'a file is unused',
    { 'src/course/o.ts': LEAF },
    'no-orphans: src/course/o.ts -> src/course/o.ts',
  ],
];

/**
 * Writes a tree and two stub packages to a temporary directory and runs dependency-cruiser on it.
 */
function run(tree: Tree, output: 'err' | 'json'): SpawnSyncReturns<string> {
  const folder = mkdtempSync(join(tmpdir(), 'ringsim-rules-'));
  try {
    for (const name of ['tsconfig.json', 'package.json', '.dependency-cruiser.cjs']) {
      copyFileSync(join(ROOT, name), join(folder, name));
    }
    const packages = ['chalk', 'seedrandom'].flatMap((name) => [
      [`node_modules/${name}/package.json`, JSON.stringify({ name, main: 'index.js' })] as const,
      [`node_modules/${name}/index.js`, 'module.exports = {};\n'] as const,
    ]);
    for (const [path, text] of [...packages, ...Object.entries(tree)]) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    const depcruise = join(ROOT, 'node_modules', '.bin', 'depcruise');
    const options = ['--config', '.dependency-cruiser.cjs', '--output-type', output];
    return spawnSync(depcruise, [...options, 'src'], { cwd: folder, encoding: 'utf8' });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function check(tree: Tree): Report {
  const { violations, error } = (JSON.parse(run(tree, 'json').stdout) as Document).summary;
  const shown = violations.map(({ rule, from, to }) => `${rule.name}: ${from} -> ${to}`);
  return { errors: error, violations: shown };
}

test('a tree that follows the rules passes', () => {
  const { status, stdout } = run(CLEAN, 'err');
  expect(stdout).toContain('no dependency violations found');
  expect(status).toBe(0);
});

describe('a violation is reported if', () => {
  let report: Report;

  beforeAll(() => {
    report = check(BROKEN.reduce((all, [, tree]) => ({ ...all, ...tree }), CLEAN));
  });

  test.each(BROKEN)('%s', (_, __, violation) => {
    expect(report.violations.filter((shown) => shown.endsWith(violation))).not.toEqual([]);
    expect(report.errors).toBe(report.violations.length);
  });

  test('and in no other case', () => {
    const expected = BROKEN.map(([, , violation]) => violation);
    const others = report.violations.filter(
      (shown) => !expected.some((violation) => shown.endsWith(violation)),
    );
    expect(others).toEqual([]);
  });
});
