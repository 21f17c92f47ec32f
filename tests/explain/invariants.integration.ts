/** Explanations of violated store invariants. */

import type { Scenario } from '../../src/index';
import type { FileOperation } from '../../src/host/host';
import { WalStorage } from '../../src/hash-table/storage/wal-storage';
import { LastWriteWins } from '../../src/hash-table/conflicts/last-write-wins';
import { Replica } from '../../src/hash-table/replica/replica';
import { patchMethod } from '../support/patch-method';
import { ANOMALIES } from '../support/anomalies';
import { explainedCheck } from '../support/explained-runs';
import { scenarioOf } from '../support/yaml-files';
import { clusterInTicks } from '../support/cluster-in-ticks';

type Operations = Extract<Scenario['workload'], { operations: unknown }>['operations'];
type Check = Scenario['expect'][number]['check'];

const WRITE: Operations[number] = {
  id: 'w',
  at: 50,
  operation: 'create',
  key: 'k',
  value: 'old',
  coordinator: 1,
};
const UPDATE: Operations[number] = { ...WRITE, id: 'u', at: 65, operation: 'update', value: 'new' };
const READ: Operations[number] = {
  id: 'r',
  at: 80,
  operation: 'read',
  key: 'k',
  value: '',
  coordinator: 3,
};
/** Partitions n3 from the others. The long removal timeout keeps it in their views. */
const CUT: Scenario['faults'][number] = {
  id: 'cut',
  at: 60,
  partition: [{ nodes: [1, 2] }, { nodes: [3] }],
};

interface Setting {
  readonly operations: Operations;
  readonly faults?: Scenario['faults'];
  readonly storage?: { readonly kind: 'log'; readonly fsync: 'always' };
}

/** Returns the explanation of a failed check, with wrapped lines joined. */
function textOf(check: Check, { operations, faults = [], storage }: Setting): string {
  const scenario = clusterInTicks({
    nodes: 3,
    durationTicks: 400,
    faults,
    membership: { removeTicks: 1000 },
    store: { readQuorum: 1, writeQuorum: 1 },
    ...(storage === undefined ? {} : { storage }),
    workload: { announcements: [], operations },
    expect: [{ check, ...(check === 'replicasAgree' ? { withinTicks: 100 } : {}) } as never],
  });
  const [{ verdict, lines } = { verdict: undefined, lines: [] }, ...others] = explainedCheck(
    scenario,
    '1',
    check,
  );
  expect([verdict?.verdict, others]).toEqual(['fail', []]);
  return lines.join('\n').replace(/\n +(?=\S)/g, ' ');
}

afterEach(() => {
  jest.restoreAllMocks();
});

test('quorumsMeet: shows the stale read and the write that it missed', () => {
  const text = textOf('quorumsMeet', { operations: [WRITE, UPDATE, READ], faults: [CUT] });
  expect(text).toMatch(
    /\nAt tick 8\d \(event \d+\), n3's read of "k" \(request 3\) returned "old"/,
  );
  expect(text).toContain('it missed n1\'s update of "k" (request 2) with value "new"');
  expect(text).toContain('n3 had not received the write: the request was blocked');
});

test('readsAreMonotone: shows the read that returned the older value', () => {
  const first = { ...READ, id: 'first', at: 70, coordinator: 1 };
  const text = textOf('readsAreMonotone', {
    operations: [WRITE, UPDATE, first, READ],
    faults: [CUT],
  });
  expect(text).toMatch(
    /\nAt tick 8\d \(event \d+\), n3's read of "k" \(request 4\) returned "old"/,
  );
  expect(text).toMatch(/Related event: \d+\. Use --event ID for details\./);
});

test('replicasAgree: shows the write that a replica lacks', () => {
  const text = textOf('replicasAgree', { operations: [WRITE, UPDATE], faults: [CUT] });
  expect(text).toMatch(/\nAt tick 6\d \(event \d+\), n1's update of "k" \(request 2\) succeeded/);
  expect(text).toContain('was blocked at tick 65 (link cut by step "cut")');
});

test('readsWereWritten: shows the read and where each replica got its value', () => {
  // eslint-disable-next-line @typescript-eslint/unbound-method -- it is called with its object
  const { get } = Replica.prototype;
  patchMethod(
    Replica,
    'get',
    () =>
      function (this: Replica, key: string) {
        const record = get.call(this, key);
        return record && { ...record, value: 'invented' };
      },
  );
  const text = textOf('readsWereWritten', { operations: [WRITE, READ] });
  expect(text).toMatch(
    /\nAt tick 8\d \(event \d+\), n3's read of "k" \(request 2\) returned "invented"/,
  );
  expect(text).toContain('Causal chain, latest first:');
  expect(text).toMatch(
    /No client wrote this value\. n3.* stored the record at tick \d+ \(event \d+\)\./,
  );
});

test('readsWereWritten: traces a corrupt value to a recovery from disk', () => {
  const { fault } = ANOMALIES.find(({ name }) => name === 'S17-torn-log')!;
  const scenario = scenarioOf(fault, '1');
  const [{ lines } = { lines: [] }] = explainedCheck(scenario, '1', 'readsWereWritten');
  expect(lines.join(' ').replace(/ +/g, ' ')).toMatch(
    /n\d recovered it from disk at .* after losing power at .* Without checksums/,
  );
});

test('writesReachQuorum: shows the acknowledged write', () => {
  patchMethod(Replica, 'store', () => () => undefined);
  const text = textOf('writesReachQuorum', { operations: [WRITE] });
  expect(text).toMatch(/\nAt tick 5\d \(event \d+\), n1's create of "k" \(request 1\) succeeded/);
  expect(text).toContain('Causal chain, latest first:');
});

test('versionsNeverFall: shows the write that stored the older version', () => {
  patchMethod(LastWriteWins, 'adds', () => () => true);
  const late: Scenario['faults'] = [
    {
      id: 'slow',
      at: 45,
      from: { nodes: [1] },
      for: 15,
      link: { delay: { distribution: 'constant', ticks: 20 } },
    },
  ];
  const text = textOf('versionsNeverFall', {
    operations: [
      { ...WRITE, operation: 'put' },
      { ...UPDATE, operation: 'put', at: 62, coordinator: 2 },
    ],
    faults: late,
  });
  expect(text).toMatch(
    /\nAt tick 7\d \(event \d+\), n\d executed the put of "k" \(request 1\), which succeeded/,
  );
});

test('storageKeepsAcknowledged: shows the recovery and the restart that caused it', () => {
  patchMethod(WalStorage, 'perform', (original) => {
    return function (operations: readonly FileOperation[]) {
      const unsynced = operations.filter(({ kind }) => kind !== 'fsync');
      return original.call(this, unsynced) as unknown;
    };
  });
  const text = textOf('storageKeepsAcknowledged', {
    operations: [WRITE],
    storage: { kind: 'log', fsync: 'always' },
    faults: [
      { id: 'power', at: 90, crash: { nodes: [1, 2, 3] }, restartAfter: 20, unsynced: 'lost' },
    ],
  });
  expect(text).toMatch(/\nAt tick 110 \(event \d+\), n\d recovered 0 records/);
  expect(text).toContain('n1  power failure, restart (boot 2)');
});

test('oneVersionPerRequest: shows the conflicting attempt and the earlier one', () => {
  const { fault } = ANOMALIES.find(({ name }) => name.startsWith('S15'))!;
  const [{ lines } = { lines: [] }] = explainedCheck(
    scenarioOf(fault),
    '1',
    'oneVersionPerRequest',
  );
  const text = lines.join('\n').replace(/\n +(?=\S)/g, ' ');
  expect(text).toMatch(
    /\nAt [\d.]+ s \(event \d+\), n\d's put of "k1" \(request \d+\) succeeded, replacing "v1.\d+"/,
  );
  expect(text).toMatch(
    /Other attempts: n3 began coordinating at [\d.]+ s \(event \d+\) and finished with outcome ok at/,
  );
  expect(text).toContain('n2: received the request at 8.542 s and applied it; its reply');
  expect(text).toMatch(/started the put .*sent replicaRequest \{.*c1 +timer \(retry\)/s);
  expect(text).toMatch(/Related events: \d+(, \d+)+\. Use --event ID for details\./);
});
