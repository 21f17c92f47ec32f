/** The memory use of operation trackers must not grow with the length of a run. */

import { AvailabilityCheck } from '../../src/analysis/checks/store/availability';
import { ReplicaTracker } from '../../src/analysis/state/replica-tracker';
import { StaleReadDetector } from '../../src/analysis/trackers/stale-read-detector';
import { OperationCounter } from '../../src/analysis/measures/operation-counts';
import type { OperationName } from '../../src/hash-table/messages/store-messages';
import type { Outcome } from '../../src/hash-table/messages/store-events';
import { type EventSink, type EventName, createView } from '../../src/host/base/events';
import { COURSE_PLAN } from '../support/course-plan';

/** Repeatedly emits writes with every outcome, and writes whose coordinator crashes. */
class Busy {
  private id = 0;
  private request = 0;

  constructor(private readonly sinks: readonly EventSink[]) {}

  operate(rounds: number): void {
    for (let round = 0; round < rounds; round++) {
      this.write('create', 'ok');
      this.write('update', 'unknown');
      this.write('update', 'fail');
      this.write('delete', 'ok');
      this.crashDuringWrite();
    }
  }

  private write(operation: OperationName, outcome: Outcome): void {
    const data = this.ask(operation);
    this.tell('invoked', 1, data);
    const version = { timestamp: this.request, storageId: 1, counter: this.request };
    const end = { ...data, version, reason: '' };
    if (outcome !== 'fail') this.tell('served', 2, { ...end, kind: 'served', outcome: 'ok' });
    this.tell('completed', 1, { ...end, kind: 'completed', outcome });
    this.tell('answered', 1, { ...data, outcome });
  }

  private crashDuringWrite(): void {
    this.tell('started', 3, undefined);
    const data = this.ask('update');
    this.tell('invoked', 3, data);
    this.tell('crashed', 3, undefined);
    this.tell('answered', 1, { ...data, outcome: 'unknown' });
  }

  private ask(operation: OperationName): object {
    const request = ++this.request;
    const value = `v1.${request}`;
    const data = { client: 1, request, operation, key: `k${request % 7}`, value };
    this.tell('asked', 1, data);
    return data;
  }

  private tell(kind: string, node: number, data: unknown): void {
    const event = { id: ++this.id, time: this.id, node, kind, cause: 0, a: 0, b: 0, c: 0, data };
    for (const sink of this.sinks)
      if (sink.kinds.includes(kind as EventName)) sink.on(createView(event));
  }
}

/** Enough rounds to fill every bounded table; each round adds two writes with unknown outcomes. */
const ROUNDS = 6_000;

/** Counts the values that an object retains. Unlike the heap's size, it ignores compiled code. */
function retainedValues(root: object): number {
  const objects = new Set([root]);
  let count = 0;
  for (const object of objects) {
    const entries = object instanceof Map || object instanceof Set ? [...object.entries()] : [];
    for (const value of [Object.values(object), ...entries].flat() as unknown[]) {
      count++;
      if (typeof value === 'object' && value !== null) objects.add(value);
    }
  }
  return count;
}

test.each<[string, () => EventSink]>([
  ['StaleReadDetector', () => new StaleReadDetector()],
  ['ReplicaTracker', () => new ReplicaTracker(3, COURSE_PLAN)],
  ['AvailabilityCheck', () => new AvailabilityCheck({ atLeast: 0 })],
  ['OperationCounter', () => new OperationCounter()],
])('%s uses bounded memory', (_name, make) => {
  const busy = new Busy([make()]);
  busy.operate(2 * ROUNDS);
  const early = retainedValues(busy);
  busy.operate(ROUNDS);
  expect(retainedValues(busy)).toBeLessThanOrEqual(early);
});
