/** The rows of the growth benchmark. Only `init`, `schema` and `completion` have no size to grow. */

import {
  failingScenario,
  history,
  keysAndValues,
  lines,
  MATCHERS_TEST,
  passingScenario,
  scriptedScenario,
} from './inputs';

/** In a command, SIZE stands for the size, and PORT1 and PORT2 for free ports. */
export interface Step {
  readonly name: string;
  /** Starts with `ringsim`, `jest`, or `library` for library.ts. */
  readonly command: string;
  readonly exitCode?: number;
  readonly input?: (size: number) => string;
  /** These run during the command, and their usage is added to its own. Each ends with its port. */
  readonly servers?: readonly string[];
}

export interface Job {
  /** The usual size. */
  readonly size: number;
  readonly unit: string;
  /** Whether to repeat the job with a user's store, which `x.yaml` then names. */
  readonly hasStore?: boolean;
  readonly files?: (size: number) => Readonly<Record<string, string>>;
  /** A step that writes what the others read. It is also a row. */
  readonly first?: Step;
  readonly steps: readonly Step[];
}

function command(name: string, args = '', rest: Partial<Step> = {}): Step {
  return { name, command: `ringsim ${name} ${args}`, ...rest };
}

function call(name: string): Step {
  return { name, command: `library ${name} SIZE` };
}

const FAILS = { exitCode: 1 };
/** The example's store has no disk, so generated restarts can lose acknowledged writes. */
const UNDER_FAULTS = { checks: ['readsWereWritten'] };
const NODE = 'serve --node-id n1 --data-dir data --port PORT1';
const SERVED = { servers: [NODE] };
const LOAD = '--ops SIZE --keys SIZE --clients 32';

export const JOBS: readonly Job[] = [
  {
    size: 1000,
    unit: 'operations',
    hasStore: true,
    files: (operations) => ({
      'x.yaml': passingScenario({ operations }),
      'x.test.js': MATCHERS_TEST,
    }),
    steps: [
      command('run', 'x.yaml'),
      command('compare', 'x.yaml --vary network.loss=0% --seeds 1 --jobs 1'),
      call('runScenario'),
      call('events'),
      call('saveRun'),
      call('compareScenario'),
      { name: 'matchers', command: 'jest --config {"transform":{}} --runInBand' },
    ],
  },
  {
    size: 300,
    unit: 'operations',
    hasStore: true,
    files: (operations) => ({ 'x.yaml': passingScenario({ operations, ...UNDER_FAULTS }) }),
    steps: [command('search', 'x.yaml --seeds 2 --jobs 1'), call('searchScenario')],
  },
  {
    size: 600,
    unit: 'operations, failing',
    hasStore: true,
    files: (operations) => ({ 'x.yaml': failingScenario({ operations }) }),
    first: command('run --save', 'saved x.yaml', FAILS),
    steps: [
      command('replay', 'saved STORE'),
      command('diff', 'saved saved STORE'),
      command('view', 'x.yaml --no-open'),
      command('explain', 'x.yaml'),
      command('shrink', 'x.yaml --jobs 1'),
    ],
  },
  {
    size: 600,
    unit: 'operations on one key, failing',
    hasStore: true,
    files: (operations) => ({ 'x.yaml': failingScenario({ operations, keys: 1 }) }),
    steps: [command('explain', 'x.yaml')],
  },
  {
    size: 300,
    unit: 'steps',
    hasStore: true,
    files: () => ({
      'x.yaml': JSON.stringify({ duration: '24h', cluster: { nodes: 5, replication: {} } }),
    }),
    steps: [call('queries'), call('settle')],
  },
  {
    size: 40,
    unit: 'nodes',
    hasStore: true,
    files: (nodes) => ({
      'x.yaml': passingScenario({ operations: 300, nodes: Math.max(3, nodes) }),
    }),
    steps: [command('run', 'x.yaml')],
  },
  {
    size: 2000,
    unit: 'nodes',
    files: (nodes) => ({ 'x.yaml': passingScenario({ operations: 1, nodes }) }),
    steps: [command('ring', 'x.yaml'), call('failureRisks')],
  },
  {
    size: 5,
    unit: 'seeds',
    hasStore: true,
    files: () => ({
      'x.yaml': passingScenario({ operations: 60, keys: 10, ...UNDER_FAULTS }),
      'x.conf': 'MAX_NNB: 10\nCRUD_TEST: DELETE\n',
    }),
    steps: [
      command('search', 'x.yaml --seeds SIZE --jobs 1'),
      command('grade', 'x.conf --seeds SIZE STORE'),
    ],
  },
  { size: 10, unit: 'seeds', steps: [command('conformance', 'swim --seeds SIZE --case crash')] },
  {
    size: 20,
    unit: 'nodes of the course',
    files: (nodes) => ({ 'x.conf': `MAX_NNB: ${Math.max(2, nodes)}\nSINGLE_FAILURE: 1\n` }),
    first: command('run', 'x.conf'),
    steps: [command('log', 'dbg.log'), command('grade --log', 'dbg.log --scenario x.conf')],
  },
  {
    size: 1000,
    unit: 'scripted operations',
    files: (operations) => ({ 'x.yaml': scriptedScenario(operations) }),
    steps: [command('validate', 'x.yaml'), command('run', 'x.yaml')],
  },
  {
    size: 10_000,
    unit: 'operations',
    files: (operations) => ({ 'x.edn': history(operations) }),
    steps: [command('check', 'x.edn'), call('checkLinearizability')],
  },
  { size: 2000, unit: 'keys', steps: [command('locate', 'KEYS')] },
  {
    size: 3000,
    unit: 'keys',
    files: (keys) => ({ 'x.json': keysAndValues(keys) }),
    first: command('restore', 'x.json --port PORT1', SERVED),
    steps: [
      command('restore --overwrite', 'x.json --port PORT1', SERVED),
      command('dump', '--port PORT1 --out live.jsonl', SERVED),
      command('dump --data-dir', 'data --out stopped.jsonl'),
      command('owners', '--port PORT1', SERVED),
      command('salvage', '--data-dir data --yes'),
      command('fork', '--data-dir data --cluster-name copy --yes'),
    ],
  },
  {
    size: 2000,
    unit: 'requests',
    steps: [
      {
        ...command('load', `${LOAD} --port PORT2`),
        name: 'load, proxy',
        servers: [NODE, 'proxy --join localhost:PORT1 --port PORT2'],
      },
      {
        ...command('kv', '--port PORT1'),
        name: 'kv, cluster',
        input: (size) => lines(size, (i) => `get k${i}`),
        servers: ['cluster 1 --data-dir cluster --port PORT1'],
      },
    ],
  },
  {
    size: 1000,
    unit: 'recorded requests',
    first: {
      ...command('load', `${LOAD} --port PORT1`),
      name: 'load, serve',
      servers: [NODE.replace('serve', 'serve --record recordings')],
    },
    steps: [
      command('replay', 'recordings'),
      command('check', 'recordings'),
      command('explain', 'recordings --at 1s'),
      command('view', 'recordings --no-open'),
      call('loadRecording'),
    ],
  },
];
