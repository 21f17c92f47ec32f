import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ROOT } from '../support/cli-program';

type Tree = Readonly<Record<string, string>>;

/** What the checker says of a tree: how many errors, and `RULE: FROM -> TO` for each violation. */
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

/** A tree that keeps all the rules, with one file in each room. */
const CLEAN: Tree = {
  'src/node/host.ts': LEAF,
  'src/node/node.ts': USES('./host'),
  'src/simulation/random.ts':
    "import seedrandom from 'seedrandom';\nexport const x = seedrandom;\n",
  'src/simulation/simulated-host.ts': `${USES('../node/host')}export * from './random';\n`,
  'src/scenario/formats/conf/read.ts': USES('../simulation/simulated-host'),
  'src/history/run.ts': "export { y as x } from '../scenario/conf';\n",
  'src/analysis/measures/operation-counts.ts': "export { x } from '../../history/run';\n",
  'src/course/log.ts': "export { x } from '../analysis/checks/operations';\n",
  'src/experiment/application.ts':
    "export { x } from '../course/log';\nexport { y } from '../node/node';\n",
  'src/cli/main.ts': `import 'node:fs';\nimport 'chalk';\n${USES('../experiment/application')}`,
};

/** Each of these breaks one rule and no other: the files, and the violation. */
const BROKEN: readonly (readonly [what: string, tree: Tree, violation: string])[] = [
  [
    'a node imports the simulation',
    { 'src/node/a.ts': USES('../simulation/random') },
    'imports-of-node: src/node/a.ts -> src/simulation/random.ts',
  ],
  [
    'a node imports it for its types only',
    { 'src/node/b.ts': "export type { x } from '../simulation/random';\n" },
    'imports-of-node: src/node/b.ts -> src/simulation/random.ts',
  ],
  [
    'a node imports a folder of its own, and the scenario',
    { 'src/node/store/c.ts': `${USES('../host')}import '../../scenario/conf';\n` },
    'imports-of-node: src/node/store/c.ts -> src/scenario/formats/conf/read.ts',
  ],
  [
    'the simulation knows a protocol',
    { 'src/simulation/simulation.ts': "export { y } from '../node/node';\n" },
    'simulation-knows-no-protocol: src/simulation/simulation.ts -> src/node/node.ts',
  ],
  [
    'the simulation imports upwards',
    { 'src/simulation/simulation.ts': "export { x } from '../history/run';\n" },
    'imports-of-simulation: src/simulation/simulation.ts -> src/history/run.ts',
  ],
  [
    'the scenario imports a history',
    { 'src/scenario/f.ts': USES('../history/run') },
    'imports-of-scenario: src/scenario/f.ts -> src/history/run.ts',
  ],
  [
    'a history imports what judges it',
    { 'src/history/g.ts': USES('../analysis/checks/operations') },
    'imports-of-history: src/history/g.ts -> src/analysis/measures/operation-counts.ts',
  ],
  [
    'an analysis runs something',
    { 'src/analysis/h.ts': USES('../experiment/application') },
    'imports-of-analysis: src/analysis/h.ts -> src/experiment/application.ts',
  ],
  [
    'the course imports cli',
    { 'src/course/i.ts': "export { y } from '../cli/main';\n" },
    'imports-of-course: src/course/i.ts -> src/cli/main.ts',
  ],
  [
    'the page imports what real nodes need',
    {
      'src/page/page.ts': "import '../server/p';\nexport const x = 1;\n",
      'src/server/p.ts': LEAF,
    },
    'experiment-and-server-are-apart: src/page/page.ts -> src/server/p.ts',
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
    'a node imports a module of Node.js',
    { 'src/node/l.ts': "import { readFileSync } from 'node:fs';\nexport { readFileSync };\n" },
    'pure-rooms-use-no-packages: src/node/l.ts -> fs',
  ],
  [
    'a history imports a package',
    { 'src/history/m.ts': "import chalk from 'chalk';\nexport { chalk };\n" },
    'pure-rooms-use-no-packages: src/history/m.ts -> node_modules/chalk/index.js',
  ],
  [
    'nobody uses a file',
    { 'src/course/o.ts': LEAF },
    'no-orphans: src/course/o.ts -> src/course/o.ts',
  ],
];

/** Plants a tree in a folder of its own, with dummies of two packages, and checks it. */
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

test('a tree that keeps the rules passes', () => {
  const { status, stdout } = run(CLEAN, 'err');
  expect(stdout).toContain('no dependency violations found');
  expect(status).toBe(0);
}, 30_000);

describe('a tree is refused where', () => {
  let report: Report;

  beforeAll(() => {
    const broken = BROKEN.map(([, tree]) => tree);
    // Two of them have the same file: its lines together.
    const all: Record<string, string> = { ...CLEAN };
    for (const tree of broken) {
      for (const [path, text] of Object.entries(tree)) all[path] = (all[path] ?? '') + text;
    }
    report = check(all);
  }, 30_000);

  test.each(BROKEN)('%s', (_, __, violation) => {
    expect(report.violations.filter((shown) => shown.endsWith(violation))).not.toEqual([]);
    expect(report.errors).toBe(report.violations.length);
  });

  test('and for nothing else', () => {
    const expected = BROKEN.map(([, , violation]) => violation);
    const others = report.violations.filter(
      (shown) => !expected.some((violation) => shown.endsWith(violation)),
    );
    expect(others).toEqual([]);
  });
});
