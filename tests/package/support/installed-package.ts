/** Installs the package into an empty project, as a user would. */

import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ENVIRONMENT, Result, ROOT } from '../../support/cli-program';

export const TARBALL = 'ringsim.tgz';
/** The executable that npx runs. */
export const PROGRAM = join('node_modules', '.bin', 'ringsim');

/** The variables that npm needs to reach the registry and to trust its certificate. */
const NPM = Object.entries(process.env).filter(([name]) =>
  /^(npm_config_|NODE_EXTRA_CA_CERTS$)/i.test(name),
);

/** A project that depends on this package. */
export class InstalledPackage {
  readonly path = mkdtempSync(join(tmpdir(), 'ringsim-package-'));
  /** The files in the tarball. Empty if the package was installed from another source. */
  readonly packed: readonly string[];

  /**
   * @param from a git repository, a directory or a tarball; by default, a tarball of this checkout
   * @param files a directory with the project's initial files
   */
  constructor(from?: string, files?: string) {
    this.packed = from === undefined ? this.pack() : [];
    this.write('package.json', '{ "name": "empty", "private": true }');
    if (files !== undefined) cpSync(files, this.path, { recursive: true });
    const quiet = ['--prefer-offline', '--no-audit', '--no-fund'];
    // Package managers block install scripts, so the tarball must work without them.
    const source = from === undefined ? ['--ignore-scripts', join(this.path, TARBALL)] : [from];
    this.mustRun('npm', 'install', ...quiet, ...source);
  }

  private pack(): string[] {
    this.mustRun('make', '-C', ROOT, 'package', `TARBALL=${join(this.path, TARBALL)}`);
    const { lines } = this.mustRun('tar', '-tf', TARBALL);
    return lines.map((line) => line.replace(/^package\//, ''));
  }

  run(command: string, ...args: string[]): Result {
    return new Result(
      spawnSync(command, args, {
        cwd: this.path,
        encoding: 'utf8',
        maxBuffer: 1 << 28,
        env: { ...ENVIRONMENT, NO_COLOR: '1', ...Object.fromEntries(NPM) },
      }),
    );
  }

  mustRun(command: string, ...args: string[]): Result {
    const result = this.run(command, ...args);
    if (result.code !== 0) throw new Error(`${command}: ${result.stdout}\n${result.stderr}`);
    return result;
  }

  write(name: string, content: string): void {
    writeFileSync(join(this.path, name), content);
  }

  /** Reads a file of the installed package. */
  read(name: string): string {
    return readFileSync(join(this.path, 'node_modules', 'ringsim', name), 'utf8');
  }

  runJest(file: string, config: object): Result {
    this.write('jest.config.json', JSON.stringify({ testEnvironment: 'node', ...config }));
    // Use this checkout's jest. It still resolves modules from the project.
    const jest = join(ROOT, 'node_modules', 'jest', 'bin', 'jest.js');
    return this.run(
      process.execPath,
      ...['--experimental-vm-modules', '--no-warnings', jest, '--ci', file],
    );
  }

  runVitest(...files: string[]): Result {
    this.link('vitest', '.bin/vitest');
    return this.run('npx', '--no-install', 'vitest', 'run', '--testTimeout=0', ...files);
  }

  /** Type-checks files strictly, including the libraries' declaration files. */
  compile(files: readonly string[], types: readonly string[]): Result {
    const compilerOptions = {
      strict: true,
      noEmit: true,
      skipLibCheck: false,
      types,
      module: 'node20',
      moduleResolution: 'node16',
      target: 'ES2022',
      lib: ['ES2022'],
      exactOptionalPropertyTypes: true,
      noUncheckedIndexedAccess: true,
    };
    this.write('tsconfig.json', JSON.stringify({ compilerOptions, files }));
    const tsc = join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
    return this.run(process.execPath, tsc, '-p', '.');
  }

  /** Symlinks packages from this checkout into the project's node_modules. */
  link(...names: string[]): void {
    for (const name of names) {
      const place = join(this.path, 'node_modules', name);
      mkdirSync(join(place, '..'), { recursive: true });
      if (!existsSync(place)) symlinkSync(join(ROOT, 'node_modules', name), place, 'dir');
    }
  }

  remove(): void {
    rmSync(this.path, { recursive: true, force: true });
  }
}

/** TypeScript source that exercises the library's types. Valid as CommonJS and as an ES module. */
export const TYPED = `
import { cluster, type MemberEvent, type Run, type SimulationEvent, simulation } from 'ringsim';
const run: Run = simulation(cluster({ nodes: 5 }), { seed: '7' }).finish();
const removed: readonly MemberEvent[] = run.events.where({ kind: 'removed', node: 'n1' });
const member: \`n\${number}\` | undefined = removed[0]?.member;
for (const event of run.events) {
  const any: SimulationEvent = event;
  if (any.kind === 'completed') { const outcome: 'ok' | 'fail' | 'unknown' = any.outcome; void outcome; }
}
simulation(cluster({ nodes: 5 }), { seed: 7 });
void member;
`;

/** TypeScript source that exercises the matchers' types. The caller provides `expect`. */
export const TYPED_MATCHERS = `
  const run = runScenario(cluster({ nodes: 5, tick: 'course', duration: '700 ticks' }), { seed });
  expect(run).toHaveRemoved('n4', { by: 'all', within: 30 });
  expect(run).not.toHaveFalseRemovals();
  expect(run).toHaveJoined('n1', { by: ['n2'] });
  expect(run).toReplicate('k', { copies: 3, within: 30 });
  expect(run).toHaveOutcome('T1', { outcome: 'ok', value: expect.any(String) });
  expect(run).toHaveEventsInOrder([{ kind: 'crashed' }, expect.objectContaining({ node: 'n1' })]);
  // @ts-expect-error within is a number
  expect(run).toHaveRemoved('n4', { within: '30' });
`;
