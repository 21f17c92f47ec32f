import '../../src/jest';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from '../support/cli-program';
import { freePorts } from '../support/free-port';
import { InstalledPackage, PROGRAM } from './support/installed-package';
import { until } from '../support/node-client';
import { LOOPBACK, RealNodes } from '../support/real-nodes';
import { sweep } from '../support/trials';

const TESTING_GUIDE = 'docs/guides/testing.md';

let project: InstalledPackage;

beforeAll(() => {
  project = new InstalledPackage();
});

afterAll(() => {
  project.remove();
});

test('the tarball contains the bundles, types, scenarios, schema and docs', () => {
  const others = project.packed.filter(
    (path) =>
      !/^(types\/.*\.d\.m?ts|docs\/([a-z]+\/)?[\w-]+\.md|testcases\/([a-z]+\/)?[\w.-]+\.(conf|yaml))$/.test(
        path,
      ),
  );
  expect(others.sort()).toEqual([
    'Application',
    'CHANGELOG.md',
    'CONTRIBUTING.md',
    'LICENSE',
    'README.md',
    'dist/apps/check.mjs',
    'dist/apps/client.mjs',
    'dist/apps/node-api.js',
    'dist/apps/runner.cjs',
    'dist/apps/runtime.js',
    'dist/apps/vitest-expect.cjs',
    'dist/check.js',
    'dist/client.js',
    'dist/core.js',
    'dist/course.js',
    'dist/index.js',
    'dist/jest.js',
    'dist/licences.txt',
    'dist/lua/redis_lua.wasm',
    'dist/page/client-simulator.js',
    'dist/page/colours.css',
    'dist/page/page.css',
    'dist/page/page.html',
    'dist/page/page.js',
    'dist/page/playground.css',
    'dist/page/playground.html',
    'dist/page/playground.js',
    'dist/page/reader.js',
    'dist/page/simulator.js',
    'dist/page/steps.css',
    'dist/ringsim.js',
    'dist/vitest.mjs',
    'docs/quorums.svg',
    'docs/retry-storm.svg',
    'docs/ring.png',
    'docs/stale-read.svg',
    'docs/trade-off.svg',
    'docs/viewer.png',
    'docs/which-protocol.svg',
    'docs/zone-outage.svg',
    'entry/built.js',
    'entry/check.js',
    'entry/client.js',
    'entry/code-cache.js',
    'entry/index.js',
    'entry/jest.js',
    'entry/vitest.mjs',
    ...['fencing', 'rate-limit', 'resend', 'session', 'unlock'].flatMap((name) =>
      [
        ...(name === 'rate-limit' ? ['audit.mjs'] : []),
        'bug.mjs',
        'bug.yaml',
        'fix.mjs',
        'fix.yaml',
      ].map((file) => `examples/apps/${name}/${file}`),
    ),
    'examples/beats.js',
    'examples/chord/chord.ts',
    'examples/chord/churn.yaml',
    'examples/chord/circle.ts',
    'examples/chord/hops.yaml',
    'examples/chord/original.yaml',
    'examples/chord/properties.ts',
    'examples/chord/split.yaml',
    'examples/existing-code/adapter.js',
    'examples/existing-code/gossip.js',
    'examples/existing-code/restart.yaml',
    'examples/gossip-membership.ts',
    'examples/http-server/adapter.js',
    'examples/http-server/bank.js',
    'examples/http-server/late-reply.yaml',
    'examples/leader-election.mjs',
    'examples/plan.yaml',
    'examples/quorum-store.ts',
    'examples/quorum-store.yaml',
    'examples/quorums.yaml',
    'examples/raft-store.ts',
    'examples/raft.yaml',
    'examples/regions.yaml',
    ...[
      'api.js',
      'client.mjs',
      'ring.js',
      'server.js',
      'store.test.js',
      'system.yaml',
      'table.js',
    ].map((file) => `examples/ring-store/${file}`),
    'examples/ring.test.js',
    'examples/sharded-search/github-actions.yml',
    'examples/sharded-search/kubernetes.yaml',
    'examples/sharded-search/slurm.sh',
    'examples/spanning-tree.ts',
    'examples/spanning-tree.yaml',
    'examples/tokens.yaml',
    'examples/upgrade/client.mjs',
    'examples/upgrade/mixed.mjs',
    'examples/upgrade/mixed.yaml',
    'examples/upgrade/system.yaml',
    'examples/upgrade/v1.js',
    'examples/upgrade/v2.js',
    'examples/which-protocol.yaml',
    'examples/zone-outage.yaml',
    'package.json',
    'proto/ringsim.proto',
    'scenario.schema.json',
    ...['audit.ts', 'limiter.test.ts', 'limiter.ts', 'main.ts', 'scenario.yaml'].map(
      (file) => `templates/app/${file}`,
    ),
    'templates/membership/protocol.test.ts',
    'templates/membership/protocol.ts',
    'templates/membership/scenario.yaml',
    'templates/store/scenario.yaml',
    'templates/store/store.test.ts',
    'templates/store/store.ts',
    'testcases/histories/stale-read.edn',
  ]);
  expect(project.packed).toContain('types/index.d.ts');
  expect(project.packed).toContain('types/jest/index.d.ts');
  expect(project.packed).not.toContain('types/jest/core.d.ts');
  expect(project.packed).toContain('testcases/create.conf');
  expect(project.packed).toContain('testcases/minority.yaml');
});

test('every entry point in package.json is packed, and is built on installs from git', () => {
  const { bin, exports, scripts } = JSON.parse(project.read('package.json')) as {
    bin: object;
    exports: Record<string, string | object>;
    scripts: Record<string, string>;
  };
  const targets = [bin, ...Object.values(exports)].flatMap((each) =>
    typeof each === 'string' ? [each] : (Object.values(each) as string[]),
  );
  const files = targets.map((target) => normalize(target));
  expect(files.length).toBeGreaterThan(4);
  expect(files.filter((file) => !project.packed.includes(file))).toEqual([]);
  // `prepare` is the only script that npm runs for git and directory dependencies. An
  // installed copy is already built and has no Makefile.
  expect(scripts['prepare']).toBe('test ! -f Makefile || make build');
});

test('every relative link in the docs points to a packed file', () => {
  const documents = project.packed.filter((path) => path.endsWith('.md'));
  const missing = documents.flatMap((document) => {
    const links = [...project.read(document).matchAll(/\]\(([\w./-]+)(?:#[^)]*)?\)/g)];
    const targets = links.map(([, link = '']) => join(dirname(document), link));
    return targets.filter((target) => !project.packed.includes(target));
  });
  expect(missing).toEqual([]);
  expect(documents).toContain('docs/reference/scenarios.md');
});

test('npx ringsim gives the same run as node Application', () => {
  const conf = 'testcases/create.conf';
  const installed = project.mustRun('npx', '--no-install', 'ringsim', conf);
  const here = project.mustRun(process.execPath, join(ROOT, 'Application'), conf);
  expect(installed.fingerprint).toBe(here.fingerprint);
  expect(installed.replay).toBe(`npx ringsim run ${conf} --seed 1`);
  expect(
    project.mustRun('npx', '--no-install', 'ringsim', ...installed.replay.split(' ').slice(2)),
  ).toEqual(expect.objectContaining({ code: 0 }));
});

const EXAMPLE = `
const sim = simulation(cluster({ nodes: 5, replication: {}, tick: 'course', duration: '120 ticks' }), { seed: '7' });
sim.runUntil(60);
sim.node('n3').create('k', 'v');
sim.crash('n4');
const run = sim.finish();
console.log(run.fingerprint, run.operations[0].outcome);
`;

test('require and import give the same library', () => {
  project.write('common.cjs', `const { cluster, simulation } = require('ringsim');${EXAMPLE}`);
  project.write('module.mjs', `import { cluster, simulation } from 'ringsim';${EXAMPLE}`);
  const common = project.mustRun(process.execPath, 'common.cjs');
  expect(common.stdout).toMatch(/^[0-9a-f]{16} ok\n$/);
  expect(project.mustRun(process.execPath, 'module.mjs').stdout).toBe(common.stdout);
});

test('Lua scripts give the same run in the CLI, a search, Jest and Vitest', () => {
  const file = 'scripts.yaml';
  project.write(file, project.read(`testcases/${file}`).replace(/^duration: .*/m, 'duration: 4s'));
  const { fingerprint } = project.mustRun(PROGRAM, 'run', file, '--seed', '1', '--no-logs');
  const check = `test('scripts', () => {
    expect(runScenario(loadScenario('${file}'), { seed: '1' }).fingerprint).toBe('${fingerprint}');
  }, 60_000);`;
  const names = '{ loadScenario, runScenario }';
  project.write('lua.test.cjs', `const ${names} = require('ringsim');${check}`);
  project.write(
    'lua.test.mjs',
    `import { expect, test } from 'vitest'; import ${names} from 'ringsim';${check}`,
  );
  expect(project.runJest('lua.test.cjs', { transform: {} }).stderr).toMatch(/^Tests: +1 passed/m);
  expect(project.runVitest('lua.test.mjs').stdout).toMatch(/^ +Tests +1 passed/m);
  project.mustRun(PROGRAM, 'search', file, '--no-faults', '--seeds', '2', '--jobs', '2');
});

test('an example application gives the same run as in the checkout, also on worker threads', () => {
  project.link('ioredis');
  const run = (program: string, root: string) =>
    project.mustRun(
      program,
      'run',
      join(root, 'examples/apps/unlock/fix.yaml'),
      '--seed',
      '1',
      '--no-logs',
    );
  const { fingerprint } = run(PROGRAM, 'node_modules/ringsim');
  expect(fingerprint).toBe(run(join(ROOT, 'Application'), ROOT).fingerprint);
  const file = 'node_modules/ringsim/examples/apps/unlock/fix.yaml';
  project.mustRun(PROGRAM, 'search', file, '--no-faults', '--seeds', '2', '--jobs', '2');
});

test("the client library's example runs with import and require, without the simulator", async () => {
  const nodes = new RealNodes();
  await nodes.start(1);
  const [, shown = ''] =
    /^```js\n(.*?)^```$/ms.exec(project.read('docs/operations/client.md')) ?? [];
  const example = shown.replace(/'localhost:.*'/, `'${LOOPBACK}:${nodes.ports[0]}'`);
  const body = example.replace(/^import (.*) from (.*);/m, 'const $1 = require($2);');
  project.write('greet.mjs', example);
  project.write('greet.cjs', `(async () => {\n${body}\n})();`);
  try {
    for (const file of ['greet.mjs', 'greet.cjs']) {
      const { stdout } = await promisify(execFile)(process.execPath, [file], { cwd: project.path });
      expect(stdout).toBe('hello\ngreeting\ntrue\n');
    }
  } finally {
    await nodes.end();
  }
  expect(project.read('dist/client.js')).not.toMatch(
    /^\/\/ src\/(simulation|scenario|experiment)\//m,
  );
});

test('the installed program serves and calls the gRPC API', async () => {
  const port = await freePorts(2);
  const flags = ['--node-id=n1', '--data-dir=data', `--port=${port}`, `--grpc-port=${port + 1}`];
  const node = spawn(process.execPath, [PROGRAM, 'serve', ...flags], { cwd: project.path });
  const closed = once(node, 'close');
  let output = '';
  node.stdout.on('data', (chunk) => (output += String(chunk)));
  try {
    await until(() => output.includes('is ready for clients') || node.exitCode !== null);
    const load = ['load', '--protocol=grpc', `--port=${port + 1}`, '--ops=20'];
    const { stdout } = project.mustRun(process.execPath, PROGRAM, ...load);
    expect(stdout).toContain('All operations succeeded');
  } finally {
    node.kill();
    await closed;
  }
});

test('scenario files load, and an invalid one throws an InputError', () => {
  project.write('bad.conf', 'MAX_NNB: ten\n');
  project.write(
    'load.cjs',
    `const { InputError, loadScenario, runScenario } = require('ringsim');
    const scenario = loadScenario('node_modules/ringsim/testcases/read.conf');
    console.log(runScenario(scenario).grade.points);
    try { loadScenario('bad.conf'); } catch (error) {
      console.log(error instanceof InputError, error.message);
    }`,
  );
  expect(project.mustRun(process.execPath, 'load.cjs').lines).toEqual([
    '40',
    'true bad.conf:1:10: MAX_NNB cannot be "ten": expected an integer from 1 to 1000',
  ]);
});

test('the scenario and the test that init writes both pass', () => {
  expect(project.mustRun(PROGRAM, 'init').lastLine).toBe(
    'Done. Run the scenario with npx ringsim run scenario.yaml, and the test with npx jest',
  );
  project.mustRun(PROGRAM, 'run', 'scenario.yaml', '--quiet');
  const { code, stderr } = project.runJest('scenario.test.js', { transform: {} });
  expect(stderr).toContain('Tests:       2 passed, 2 total');
  expect(code).toBe(0);
});

test.each(
  sweep<[string, string, string]>(
    [['membership', 'protocol.ts', 'gossip-membership.ts']],
    [['store', 'store.ts', 'quorum-store.ts']],
  ),
)(
  'the %s template installs, compiles and tests, and passes the grader once it is solved',
  (template, skeleton, solution) => {
    const npm = (...args: string[]) => project.run('npm', '--prefix', template, ...args);
    project.mustRun(PROGRAM, 'init', template, '--template', template);
    expect(npm('install', '--prefer-offline', '--no-audit', '--no-fund')).toMatchObject({
      code: 0,
    });
    expect(npm('run', 'check')).toMatchObject({ code: 0 });
    expect(npm('test').stderr).toMatch(
      /View: npx ringsim view shrunk\/.*^Tests: +[12] failed, 2 todo, 1 passed,/ms,
    );
    expect(npm('run', 'grade').code).toBe(1);
    project.write(join(template, skeleton), project.read(join('examples', solution)));
    expect(npm('run', 'grade')).toMatchObject({ code: 0 });
    if (template !== 'store') return;
    const solved = npm('test');
    expect(solved).toMatchObject({ code: 0 });
    expect(solved.stderr).not.toContain('ts-jest[config]');
    const withoutCopies = project
      .read(join('examples', solution))
      .replace('this.store(key, entry);', '');
    project.write(join(template, skeleton), withoutCopies);
    expect(npm('test', '--', '-t', 'keys survive').stderr).toMatch(/^Tests: +1 failed/m);
  },
);

test.each([
  ['store', /View: npx ringsim view shrunk\/.*^Tests: +[12] failed, 2 todo, 1 passed,/ms],
  ['app', /violated always\(the counter expires\).*^Tests: +\d failed/ms],
])('the test of the %s template finds what is left to do', (template, failure) => {
  const npm = (...args: string[]) => project.run('npm', '--prefix', 'unsolved', ...args);
  try {
    project.mustRun(PROGRAM, 'init', 'unsolved', '--template', template);
    expect(npm('install', '--prefer-offline', '--no-audit', '--no-fund').code).toBe(0);
    expect(npm('test').stderr).toMatch(failure);
  } finally {
    rmSync(join(project.path, 'unsolved'), { recursive: true, force: true });
  }
});

test("vitest runs the testing guide's example and the replay command of a failure", () => {
  const [, example = ''] = /^```ts vitest\n(.*?)^```$/ms.exec(project.read(TESTING_GUIDE)) ?? [];
  project.write('join.test.ts', example);
  project.write(
    'odd.test.mjs',
    `import { describe, expect } from 'vitest';
    import { test } from 'ringsim/vitest';
    import { cluster, runScenario } from 'ringsim';
    describe.concurrent('in > a group', () => {
      test.seeds(3)("it's (odd)", ({ seed }) => {
        const run = runScenario(cluster({ nodes: 3, tick: 'course', duration: seed === '2' ? '1 tick' : '50 ticks' }), { seed });
        expect(run).toHaveJoined();
      });
      test.seeds(3)('another', () => undefined);
      test.fails.seeds(1)('fails', () => expect(1).toBe(2));
      test.skip.seeds(1)('is skipped', () => expect(1).toBe(2));
    });`,
  );
  const { stdout, stderr } = project.runVitest('join.test.ts', 'odd.test.mjs');
  expect(stdout).toMatch(
    /^ +Tests +1 failed \| 25 passed \| 1 expected fail \| 1 skipped \(28\)$/m,
  );
  const [, replay = ''] = /^Replay: (.*\n.*)$/m.exec(stderr) ?? [];
  expect(stderr).toContain(`\nExplain: RINGSIM_EXPLAIN=yes ${replay}\n`);
  const again = project.run('sh', '-c', replay);
  expect(again.stdout).toMatch(/^ +Tests +1 failed \| 3 skipped \(4\)$/m);
});

test("the testing guide's first commands work in a project that has installed the package", () => {
  const [, block = ''] = /^```sh\n(.*?)^```$/ms.exec(project.read(TESTING_GUIDE)) ?? [];
  const [install, ...commands] = block.trimEnd().split('\n');
  expect(install).toMatch(/^npm install /);
  expect(commands.length).toBeGreaterThan(2);
  // Some releases of npm warn about the user's own configuration.
  const npx = 'npx --no-install --loglevel=error';
  for (const command of commands) {
    const { code, stderr } = project.run('sh', '-c', command.replace('npx', npx));
    expect({ command, code, stderr }).toEqual({ command, code: 0, stderr: '' });
  }
});

test('the tarball contains the current README', () => {
  expect(project.read('README.md')).toBe(readFileSync(join(ROOT, 'README.md'), 'utf8'));
});
