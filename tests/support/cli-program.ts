import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

/** The repository root. */
export const ROOT = resolve(__dirname, '..', '..');
export const APPLICATION = join(ROOT, 'Application');
export const LOGS = ['dbg.log', 'msgcount.log', 'stats.log'];
export const SCENARIOS = [
  'create',
  'delete',
  'msgdropsinglefailure',
  'multifailure',
  'read',
  'singlefailure',
  'update',
];

/** A quick run that earns every point. */
export const QUICK = 'MAX_NNB: 3\nCRUD_TEST: CREATE\n';
/** Too few nodes for three replicas after two failures, so T3 part 2, T4 and T5 lose points. */
export const SHORT = 'MAX_NNB: 4\nCRUD_TEST: READ\n';

/** The environment variables that a process needs in order to start, and the tests' cache. */
const NEEDED =
  /^(PATH|HOME|XDG_CACHE_HOME|TMPDIR|TEMP|TMP|SYSTEMROOT|COMSPEC|PATHEXT|USERPROFILE|APPDATA)$/i;
/** With these, `make suite-coverage` records child processes too. */
const RECORDER =
  'RINGSIM_COVERAGE_FILE' in process.env ? ['RINGSIM_COVERAGE_FILE', 'NODE_OPTIONS'] : [];

/**
 * A minimal environment for child processes, so that make, terminal and CI variables do not leak
 * in.
 */
export const ENVIRONMENT: NodeJS.ProcessEnv = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => NEEDED.test(name) || RECORDER.includes(name)),
);

/** A temporary working directory with symlinks to `Application` and `testcases`. */
export class TempDirectory {
  readonly path = mkdtempSync(join(tmpdir(), 'ringsim-'));

  constructor() {
    symlinkSync(APPLICATION, this.at('Application'));
    symlinkSync(join(ROOT, 'testcases'), this.at('testcases'));
  }

  at(...names: string[]): string {
    return join(this.path, ...names);
  }

  write(name: string, content: string | Uint8Array): string {
    writeFileSync(this.at(name), content);
    return name;
  }

  read(...names: string[]): string {
    return readFileSync(this.at(...names), 'utf8');
  }

  /** Lists a directory, omitting the two symlinks. */
  list(...names: string[]): string[] {
    const own = readdirSync(this.at(...names)).sort();
    return own.filter((name) => name !== 'Application' && name !== 'testcases');
  }

  /** Spawns the CLI in this directory and waits for it to exit. */
  run(...args: string[]): Result {
    return this.runWith({}, ...args);
  }

  runWith(env: NodeJS.ProcessEnv, ...args: string[]): Result {
    return new Result(
      spawnSync(process.execPath, [this.at('Application'), ...args], {
        cwd: this.path,
        encoding: 'utf8',
        env: { ...ENVIRONMENT, ...env },
        maxBuffer: 1 << 28,
      }),
    );
  }

  /** Runs a shell command in this directory. */
  shell(command: string): Result {
    return new Result(
      spawnSync('sh', ['-c', command], {
        cwd: this.path,
        encoding: 'utf8',
        env: ENVIRONMENT,
      }),
    );
  }

  remove(): void {
    rmSync(this.path, { recursive: true, force: true });
  }
}

type ProcessOutput = Pick<SpawnSyncReturns<string>, 'status' | 'stdout' | 'stderr'>;

/** Removes from stderr the failures that a search printed while it was running. */
export function withoutAnnouncements(stderr: string): string {
  return stderr.replaceAll(/^Seed \d+ failed: .*\n {2}Replay: .*\n/gm, '');
}

/** The output and exit code of a command. */
export class Result {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;

  constructor({ status, stdout, stderr }: ProcessOutput) {
    this.code = status;
    this.stdout = stdout;
    this.stderr = stderr;
  }

  get lines(): string[] {
    return this.stdout.replace(/\n$/, '').split('\n');
  }

  get firstLine(): string {
    return this.lines[0] ?? '';
  }

  get lastLine(): string {
    return this.lines.at(-1) ?? '';
  }

  /** The summary's fingerprint. */
  get fingerprint(): string {
    const [, fingerprint] = /^fingerprint +([0-9a-f]{16})$/m.exec(this.stdout) ?? [];
    if (fingerprint === undefined) throw new Error(`no fingerprint in:\n${this.stdout}`);
    return fingerprint;
  }

  /** The replay command on the last line of output. */
  get replay(): string {
    return /(?:Replay|Replay the first): (.+)$/.exec(this.lastLine)?.[1] ?? '';
  }

  json(): unknown {
    return JSON.parse(this.stdout) as unknown;
  }
}

/**
 * Creates a temporary directory before each test. They are removed after the last test, because the
 * suite's own `afterEach` hooks, which run later than ours would, may still have to stop their nodes.
 */
export function tempDirectoryPerTest(): { readonly here: TempDirectory } {
  const directories: TempDirectory[] = [];
  let here: TempDirectory | undefined;
  beforeEach(() => {
    here = new TempDirectory();
    directories.push(here);
  });
  afterAll(() => {
    for (const directory of directories) directory.remove();
  });
  return {
    get here(): TempDirectory {
      return here!;
    },
  };
}
