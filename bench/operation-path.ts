/** Measures the time and allocations of an operation in node code alone, without the simulator. */

import { Session } from 'node:inspector';
import type { Operation, OperationName } from '../src/node/messages/store-messages';
import { StoreWorld } from './store-world';
import type { StoreLine } from './store';

const NODES = 3;
const KEYS = 1_000;
/** The number of operations in flight. */
const AT_ONCE = 100;
const ROUNDS = 5;
const OPERATIONS = 50_000;

let request = 0;

/** Runs `count` operations with N = 3 and R = W = 2, rotating the coordinator. */
function runOperations(world: StoreWorld, operation: OperationName, count: number): void {
  for (let i = 0; i < count; i++) {
    const asked: Operation = {
      kind: 'operation',
      client: 1,
      request: ++request,
      operation,
      key: `key ${i % KEYS}`,
      value: operation === 'read' ? '' : `value ${request}`,
    };
    world.stores.get(1 + (i % NODES))!.dispatcher.onOperation(asked);
    if (i % AT_ONCE === AT_ONCE - 1) while (!world.isQuiet) world.step();
  }
}

function microseconds(world: StoreWorld, operation: OperationName): number {
  const times = Array.from({ length: ROUNDS }, () => {
    const startedAt = performance.now();
    runOperations(world, operation, OPERATIONS);
    return (1000 * (performance.now() - startedAt)) / OPERATIONS;
  });
  return Math.min(...times);
}

interface Sampled {
  readonly selfSize: number;
  readonly children: readonly Sampled[];
}

/** Returns the bytes allocated per operation, using the sampling heap profiler. */
function bytes(world: StoreWorld, operation: OperationName): number {
  const session = new Session();
  session.connect();
  const sampling = {
    samplingInterval: 16_384,
    includeObjectsCollectedByMajorGC: true,
    includeObjectsCollectedByMinorGC: true,
  };
  session.post('HeapProfiler.startSampling', sampling);
  runOperations(world, operation, OPERATIONS);
  let all = 0;
  session.post('HeapProfiler.stopSampling', (_, { profile }) => {
    const sumOf = ({ selfSize, children }: Sampled): number =>
      children.reduce((sum, child) => sum + sumOf(child), selfSize);
    all = sumOf(profile.head);
  });
  session.disconnect();
  return all / OPERATIONS;
}

export function* operationPathLines(): Generator<StoreLine> {
  const world = new StoreWorld(NODES);
  for (const operation of ['put', 'read'] as const) {
    runOperations(world, operation, OPERATIONS);
    const time = microseconds(world, operation);
    const allocated = bytes(world, operation);
    yield {
      what: `${operation} in node code only, ${NODES} nodes, R = W = 2`,
      figure: `${time.toFixed(1)} us, ${(allocated / 1000).toFixed(1)} kB allocated`,
      reference: 'none',
      ratio: '',
      goal: 'none',
    };
  }
}
