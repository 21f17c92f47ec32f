import { ConcurrencyLimit } from '../../../src/node/cluster/client-service/concurrency-limit';

/** A server with one queue, behind a link, whose callers keep as many operations in flight as they may. */
class Server {
  isCongested = false;
  private readonly limit: ConcurrencyLimit;
  private readonly inFlight: { startedAt: number; endsAt: number }[] = [];
  private now = 0;
  private freeAt = 0;

  constructor(perMessageTicks?: number) {
    this.limit = new ConcurrencyLimit(5_000, () => this.isCongested, perMessageTicks);
  }

  /** Returns the number of operations in flight at the end. */
  run(seconds: number, callers: number, serviceTicks: number, linkTicks = 0): number {
    const { limit, inFlight } = this;
    for (const end = this.now + 1000 * seconds; this.now < end; this.now++) {
      while ((inFlight[0]?.endsAt ?? Infinity) <= this.now)
        limit.onEnded(inFlight.shift()!.startedAt, this.now);
      while (inFlight.length < callers && limit.hasRoom(false)) {
        limit.onStarted();
        this.freeAt = Math.max(this.freeAt, this.now) + serviceTicks;
        inFlight.push({ startedAt: this.now, endsAt: this.freeAt + linkTicks });
      }
    }
    return inFlight.length;
  }
}

test.each([
  [1, 0],
  [20, 0],
  [5, 600],
])('with %i ms of work and %i ms on links, operations queue for 250 ms', (service, link) => {
  const server = new Server();
  server.run(60, 2, service, link);
  server.isCongested = true;
  const expected = (250 + service + link) / service;
  expect(Math.abs(server.run(60, 1_000, service, link) / expected - 1)).toBeLessThan(0.15);
});

test('a queue that forms before the congestion is detected does not raise the target', () => {
  const server = new Server();
  server.run(10, 2, 1);
  server.run(1, 600, 1);
  server.isCongested = true;
  expect(server.run(20, 1_000, 1)).toBeLessThan(300);
});

test('the limit ends with the congestion, however slow the operations are', () => {
  const server = new Server();
  server.isCongested = true;
  expect(server.run(30, 500, 1, 2_000)).toBe(2);
  server.isCongested = false;
  expect(server.run(10, 500, 1, 2_000)).toBe(500);
});

test('a fast node that stalls keeps large batches', () => {
  const server = new Server();
  server.run(3, 10, 1);
  server.isCongested = true;
  expect(server.run(5, 500, 1, 1_000)).toBeGreaterThan(70);
});

test('a fast node that has been starved since its start keeps large batches', () => {
  const server = new Server(1 / 32);
  server.isCongested = true;
  expect(server.run(30, 500, 1, 2_000)).toBe(32);
});

test('a fast node that shares its cores keeps whole batches', () => {
  const server = new Server(1 / 32);
  server.isCongested = true;
  expect(server.run(30, 500, 1, 500)).toBeGreaterThanOrEqual(128);
});
