import { AdmissionControl } from '../../../src/node/cluster/client-service/admission-control';
import {
  ConnectionQueue,
  ConnectionQuota,
  type Grant,
} from '../../../src/node/cluster/client-service/connection-queue';

/** A node with a time limit of 5 s. The test ends its operations. */
class Fixture {
  now = 0;
  readonly results: string[] = [];
  readonly running: { readonly waited: number; readonly end: () => void }[] = [];
  cancellations = 0;
  bytes = 0;
  readonly admission = new AdmissionControl({ now: () => this.now, timeoutTicks: 5_000 });
  readonly queue = new ConnectionQueue(this.admission);

  submit(count: number, key?: string, queue = this.queue): this {
    const run = (ended: (result: string) => void, { waitedTicks: waited }: Grant) => {
      this.running.push({ waited, end: ended.bind(undefined, 'ok') });
      return () => {
        this.cancellations++;
      };
    };
    for (let i = 0; i < count; i++)
      queue.submit<string>({ key, bytes: this.bytes, run, rejected: String }, (result) =>
        this.results.push(result),
      );
    return this;
  }

  endAt(time: number): this {
    this.now = time;
    this.running.shift()!.end();
    return this;
  }
}

test('the time limit runs while an operation waits for its key', () => {
  const a = new Fixture().submit(4, 'k').endAt(3_000);
  expect(a.running).toMatchObject([{ waited: 3_000 }]);
  a.submit(1, 'k').endAt(5_000);
  expect(a.results.toSorted()).toEqual(['ok', 'ok', 'overloaded', 'overloaded']);
  expect(a.running).toMatchObject([{ waited: 2_000 }]);
});

test('a saturated node sheds the operations that have used half of their time', () => {
  const a = new Fixture().submit(1_024 + 20_000);
  a.now = 1_000;
  a.submit(1, undefined, new ConnectionQueue(a.admission)).submit(1).endAt(2_501).endAt(2_501);
  expect(a.admission.rejections).toEqual({ overloaded: 20_000, canceled: 0 });
  expect(a.running.slice(-2)).toMatchObject([{ waited: 1_501 }, { waited: 1_501 }]);
});

test.each([
  ['finish', 4_000, 0],
  ['time out', 5_000, 4],
])('large operations that wait for their connection, while earlier ones %s', (_, ticks, shed) => {
  const a = new Fixture();
  a.bytes = 2_097_152;
  a.submit(5);
  while (a.running.length > 0) a.endAt(a.now + ticks);
  expect([a.results.length, a.admission.rejections.overloaded]).toEqual([5, shed]);
});

test('calls with one quota take one turn, and are canceled separately', () => {
  const a = new Fixture();
  a.bytes = 2_097_152;
  const quota = new ConnectionQuota();
  const calls = Array.from({ length: 5 }, () => new ConnectionQueue(a.admission, undefined, quota));
  for (const call of calls) a.submit(1, undefined, call);
  expect(a.submit(1).running).toHaveLength(2);
  calls[2]!.cancel();
  while (a.running.length > 0) a.endAt(a.now + 2_000);
  expect(a.results).toEqual(['canceled', 'ok', 'ok', 'ok', 'ok', 'ok']);
});

test('a client that gives up loses its queued operations, and the running one is canceled', () => {
  const a = new Fixture().submit(3, 'k');
  a.now = 3_000;
  a.queue.onEndOfInput();
  a.submit(1, 'other');
  expect([a.results, a.cancellations]).toEqual([['canceled', 'canceled', 'canceled'], 1]);
  expect([a.endAt(3_001).running, a.queue.isEmpty]).toEqual([[], true]);
});

test('a client that half-closes after its requests gets their results, however slow they are', () => {
  const a = new Fixture().submit(3, 'k');
  a.now = 5;
  a.queue.onEndOfInput();
  expect(a.endAt(1_200).endAt(2_400).endAt(3_600).results).toEqual(['ok', 'ok', 'ok']);
});
