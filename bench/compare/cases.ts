/** The workloads that two builds are compared on. */

import { createHash } from 'node:crypto';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  symlinkSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { usageOf } from '../command-usage';
import { IS_QUICK } from '../report';
import { runAtScale, SCALE_SCENARIOS, type ScaleScenario } from '../scale/measure';
import { buildClone, copyPackage, execute } from './builds';
import type { Measurement } from './rounds';

export interface Subject {
  /** The directory of the build. */
  readonly build: string;
  readonly commit: string;
  /** The base's `testcases` directory. Both builds run the same files. */
  readonly testcases: string;
  /** An empty directory for this case and build. */
  readonly scratch: string;
}

const PACKAGES = 'tests/runtime/packages';

interface Case {
  readonly rounds: number;
  readonly isOptional?: true;
  /** Prepares a build, and returns a function that measures it once. */
  prepare(subject: Subject): () => Measurement;
}

function time(...args: Parameters<typeof execute>): { seconds: number; stdout: string } {
  const startedAt = performance.now();
  const stdout = execute(...args);
  return { seconds: (performance.now() - startedAt) / 1000, stdout };
}

function timeCli({ build, scratch }: Subject, ...args: string[]) {
  // Loading extra certificates would add the same time to both builds.
  const env = { NODE_EXTRA_CA_CERTS: undefined, XDG_CACHE_HOME: join(scratch, 'cache') };
  return time([process.execPath, join(build, 'Application'), ...args], scratch, env);
}

function startUp(subject: Subject): () => Measurement {
  const measure = () => timeCli(subject, join(subject.testcases, 'create.conf'));
  // The first run fills the caches.
  measure();
  return measure;
}

function courseRun(nodes: number): Case['prepare'] {
  return (subject) => {
    const { scratch } = subject;
    writeFileSync(
      join(scratch, 'a.conf'),
      `MAX_NNB: ${IS_QUICK ? 20 : nodes}\nSINGLE_FAILURE: 1\n`,
    );
    return () => {
      const { seconds, stdout } = timeCli(subject, 'a.conf', '--json');
      const hash = createHash('sha256');
      for (const log of ['dbg.log', 'stats.log', 'msgcount.log']) {
        hash.update(readFileSync(join(scratch, log)));
      }
      const { run } = JSON.parse(stdout) as { run: { fingerprint: string } };
      return {
        seconds,
        output: `fingerprint ${run.fingerprint}, logs ${hash.digest('hex').slice(0, 16)}`,
      };
    };
  };
}

/**
 * Runs a command in a project that has the build installed, after a first run that fills the caches.
 * @param directory has the scenario and its plug-in
 */
function pluginCommand(directory: string, args: string[], exitCode = 0): Case['prepare'] {
  return ({ build, scratch }) => {
    if (directory.startsWith(PACKAGES))
      execute(['make', `${PACKAGES}/node_modules/.package-lock.json`], '.');
    const project = join(scratch, 'project');
    cpSync(directory, project, { recursive: true });
    mkdirSync(join(project, 'node_modules'));
    symlinkSync(build, join(project, 'node_modules/ringsim'));
    symlinkSync(resolve(PACKAGES, 'node_modules'), join(scratch, 'node_modules'));
    const env = {
      NODE_EXTRA_CA_CERTS: undefined,
      XDG_CACHE_HOME: join(scratch, 'cache'),
      // The base may refuse a plug-in on 10,000 nodes unless a full view would fit.
      NODE_OPTIONS: '--max-old-space-size=8000',
    };
    const measure = () => {
      const command = [process.execPath, join(build, 'Application'), ...args];
      const { seconds, stdout } = time(command, project, env, exitCode);
      const output = /^fingerprint .*/m.exec(stdout)?.[0];
      return output === undefined ? { seconds } : { seconds, output };
    };
    measure();
    return measure;
  };
}

function atScale(name: ScaleScenario): Case {
  return {
    rounds: 3,
    isOptional: true,
    prepare:
      ({ build }) =>
      () => {
        const { seconds, megabytes, fingerprint } = runAtScale(name, build);
        return { seconds, megabytes, output: `fingerprint ${fingerprint}` };
      },
  };
}

function searchWithFaults(name: string): Case {
  const flags = ['--faults', '--seeds', IS_QUICK ? '1' : '20'];
  return {
    rounds: 3,
    isOptional: true,
    prepare:
      ({ build, testcases }) =>
      () =>
        usageOf([join(build, 'Application'), 'search', join(testcases, name), ...flags], {}),
  };
}

export const CASES: Readonly<Record<string, Case>> = {
  start: { rounds: 21, prepare: startUp },
  installed: {
    rounds: 21,
    prepare(subject) {
      const build = join(subject.scratch, 'package');
      copyPackage(subject.build, build);
      return startUp({ ...subject, build });
    },
  },
  // Without generated faults, so that a change of the generator does not change the work.
  search: {
    rounds: 5,
    prepare: (subject) => () => {
      const file = join(subject.testcases, 'production.yaml');
      return timeCli(
        subject,
        'search',
        file,
        // The base may lack `--no-faults`.
        '--faults=false',
        '--seeds',
        IS_QUICK ? '1..1' : '1..10',
        '--jobs',
        '1',
      );
    },
  },
  course100: { rounds: 5, prepare: courseRun(100) },
  course1000: { rounds: 1, prepare: courseRun(1000) },
  ...Object.fromEntries(SCALE_SCENARIOS.map((name) => [name, atScale(name)])),
  'lost-node': atScale('lost-node'),
  faults: searchWithFaults('production.yaml'),
  zoneFaults: searchWithFaults('zones.yaml'),
  averaging: {
    rounds: 3,
    isOptional: true,
    prepare: pluginCommand('bench/plugins', ['run', 'averaging.yaml', '--no-logs']),
  },
  libraries: {
    rounds: 7,
    isOptional: true,
    prepare: pluginCommand(`${PACKAGES}/benchmarks`, ['validate', 'socket-io.yaml']),
  },
  firstBug: {
    rounds: 7,
    isOptional: true,
    prepare: pluginCommand(
      'bench/plugins',
      ['search', 'election.yaml', '--faults', '--fail-fast'],
      1,
    ),
  },
  // Each build generates its own faults, because they decide how long a seed runs.
  programs: {
    rounds: 3,
    isOptional: true,
    prepare: pluginCommand('bench/search/programs/replicated-log', [
      ...['search', 'system.yaml', '--faults'],
      ...['--seeds', IS_QUICK ? '1' : '25', '--jobs', '1'],
    ]),
  },
  test: {
    rounds: 1,
    isOptional: true,
    prepare:
      ({ commit, scratch }) =>
      () => {
        // Jest keeps its cache in the temporary directory.
        const TMPDIR = mkdtempSync(`${scratch}-`);
        const clone = join(scratch, 'clone');
        rmSync(clone, { recursive: true, force: true });
        buildClone(commit, clone);
        const { seconds } = time(['make', 'test'], clone, { TMPDIR, XDG_CACHE_HOME: TMPDIR });
        // This figure takes minutes, so it must not be lost if the other build's tests fail.
        console.error(`make test took ${seconds.toFixed(0)} s in ${commit.slice(0, 8)}.`);
        return { seconds };
      },
  },
};
