import { clientAddress } from '../../../src/host/base/address';
import { range } from '../../support/course-logs';
import { type Attempt, ClientRun, type Respond } from '../support/client-runs';
import type { ClientsOptions } from '../../../src/scenario/sections/clients';

const WHOLE = 100_000;
/** Network ticks for one request and its response. */
const WAYS = 2;
const never: Respond = () => undefined;

function shares(values: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  return new Map([...counts].map(([value, count]) => [value, count / values.length]));
}

/** Returns four standard deviations of a proportion estimated from `draws` samples. */
function tolerance(share: number, draws: number): number {
  return 4 * Math.sqrt((share * (1 - share)) / draws);
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

function gaps(times: readonly number[]): number[] {
  return times.slice(1).map((time, i) => time - times[i]!);
}

describe('an open loop', () => {
  test('sends requests at its own rate, with or without responses', () => {
    const options = { intervalTicks: 20, lastTick: WHOLE, timeoutTicks: 10 };
    for (const respond of [undefined, never]) {
      const { asked } = new ClientRun(options, respond).run(WHOLE);
      const between = gaps(asked.map(({ time }) => time));
      // The standard deviation of an exponential interval is about its mean.
      const slack = (4 * 20) / Math.sqrt(between.length);
      expect(Math.abs(mean(between) - 20)).toBeLessThan(slack);
      expect(Math.min(...between)).toBe(1);
      const long = between.filter((gap) => gap > 40).length / between.length;
      expect(Math.abs(long - Math.exp(-2))).toBeLessThan(0.02);
    }
  });

  test('sends in every tick if the mean interval is one tick', () => {
    const { asked } = new ClientRun({ intervalTicks: 1, firstTick: 5, lastTick: 50 }).run();
    expect(asked.map(({ time }) => time)).toEqual(range(5, 50));
  });

  test('starts operations only from firstTick through lastTick', () => {
    const { asked } = new ClientRun({ count: 3, firstTick: 100, lastTick: 300 }).run();
    const times = asked.map(({ time }) => time);
    expect(times.filter((time) => time === 100)).toHaveLength(3);
    expect([Math.min(...times), Math.max(...times) <= 300]).toEqual([100, true]);
    expect(Math.max(...times)).toBeGreaterThan(250);
  });
});

describe('a closed loop', () => {
  test('runs one operation at a time, with a think time in between', () => {
    const respond: Respond = () => ({ outcome: 'ok', after: 30 });
    const options = { loop: 'closed', intervalTicks: 20, lastTick: WHOLE } as const;
    const { asked, answered } = new ClientRun(options, respond).run(WHOLE);
    const pauses = asked.slice(1).map(({ time }, i) => time - answered[i]!.time);
    expect(Math.abs(mean(pauses) - 20)).toBeLessThan((4 * 20) / Math.sqrt(pauses.length));
    expect(Math.min(...pauses)).toBeGreaterThanOrEqual(1);
    for (const [i, { time }] of answered.entries()) expect(time - asked[i]!.time).toBe(30 + WAYS);
  });

  test('continues after a timeout', () => {
    const options = { loop: 'closed', timeoutTicks: 15 } as const;
    const { asked, answered } = new ClientRun(options, never).run();
    expect(asked.length).toBeGreaterThan(20);
    expect(new Set(answered.map(({ outcome }) => outcome))).toEqual(new Set(['unknown']));
    for (const [i, { time }] of answered.entries()) expect(time).toBe(asked[i]!.time + 15);
  });
});

describe('generated operations', () => {
  const later = (run: ClientRun) => run.asked.filter(({ operation }) => operation !== 'create');

  test('the first client to choose a key creates it, and reads start before all keys exist', () => {
    const keys = { count: 200, distribution: 'uniform' } as const;
    const { asked } = new ClientRun({ count: 3, intervalTicks: 2, keys }).run();
    const first = new Map(asked.map(({ key }) => [key, asked.find((each) => each.key === key)!]));
    const created = asked.filter(({ operation }) => operation === 'create');
    expect(created).toEqual([...first.values()]);
    expect(created.length).toBeGreaterThan(150);
    const reads = asked.filter(({ operation }) => operation === 'read');
    expect(asked.indexOf(reads[0]!)).toBeLessThan(50);
    expect(new Set(created.slice(0, 10).map(({ client }) => client))).toEqual(new Set([1, 2, 3]));
  });

  test.each<ClientsOptions['mix']>([
    { read: 0.5, update: 0.4, delete: 0.1 },
    { read: 1, update: 0, delete: 0 },
    { read: 0, update: 0, delete: 1 },
  ])('follow the mix %j', (mix) => {
    const run = new ClientRun({ count: 20, intervalTicks: 2, lastTick: 1500, mix }).run(1500);
    const asked = later(run).map(({ operation }) => operation);
    expect(asked.length).toBeGreaterThan(10_000);
    const found = shares(asked);
    for (const name of ['read', 'update', 'delete'] as const) {
      const off = Math.abs((found.get(name) ?? 0) - mix[name]);
      expect(off).toBeLessThanOrEqual(tolerance(mix[name], asked.length));
    }
  });

  test('choose keys with a uniform or Zipf distribution', () => {
    const count = 10;
    const sum = range(1, count).reduce((all, n) => all + 1 / n, 0);
    const expected = { uniform: () => 1 / count, zipf: (n: number) => 1 / n / sum };
    for (const distribution of ['uniform', 'zipf'] as const) {
      const keys = { count, distribution };
      const run = new ClientRun({ count: 20, intervalTicks: 2, lastTick: 1500, keys }).run(1500);
      const asked = later(run).map(({ key }) => key);
      const found = shares(asked);
      expect(found.size).toBe(count);
      for (const n of range(1, count)) {
        const share = expected[distribution](n);
        const off = Math.abs(found.get(`k${n}`)! - share);
        expect(off).toBeLessThanOrEqual(tolerance(share, asked.length));
      }
    }
  });

  test('write unique values and number requests from 1', () => {
    const { asked } = new ClientRun({ count: 5, intervalTicks: 3 }).run();
    const writes = asked.filter(({ operation }) => ['create', 'update'].includes(operation));
    expect(new Set(writes.map(({ value }) => value)).size).toBe(writes.length);
    expect(writes.every(({ value }) => value !== '')).toBe(true);
    for (const client of range(1, 5)) {
      const numbers = asked.filter((each) => each.client === client).map((each) => each.request);
      expect(numbers).toEqual(range(1, numbers.length));
    }
  });

  test("go to the client's node, with clients assigned to nodes round-robin", () => {
    const { attempts } = new ClientRun({ count: 7 }, undefined, { nodes: 3 }).run();
    for (const { client, node } of attempts) expect(node).toBe(1 + ((client - 1) % 3));
  });

  test('do not depend on other clients or on earlier outcomes', () => {
    const choices = ({ asked }: ClientRun) =>
      asked
        .filter(({ client, operation }) => client <= 2 && operation !== 'create')
        .map(({ client, request, operation, key, time }) => [
          client,
          request,
          operation,
          key,
          time,
        ]);
    const options = { count: 2, keys: { count: 4, distribution: 'zipf' } } as const;
    const two = choices(new ClientRun(options).run());
    const seen = two.map(String);
    expect(two.length).toBeGreaterThan(150);
    const failing: Respond = ({ operation }) =>
      operation === 'update' ? undefined : { outcome: 'fail', after: 7 };
    expect(choices(new ClientRun(options, failing).run())).toEqual(two);
    expect(choices(new ClientRun(options, never, { down: [1, 4] }).run())).toEqual(two);
    // With more clients, more of the keys have already been created by other clients.
    const ten = choices(new ClientRun({ ...options, count: 10 }).run()).map(String);
    expect(ten).toEqual(expect.arrayContaining(seen));
    expect(choices(new ClientRun(options, undefined, { seed: '2' }).run())).not.toEqual(two);
  });
});

describe("an operation's outcome", () => {
  test("is the coordinator's response, recorded when it arrives", () => {
    const respond: Respond = ({ operation }) =>
      operation === 'read'
        ? { outcome: 'ok', after: 4, value: 'found' }
        : { outcome: 'fail', after: 6 };
    const { asked, answered } = new ClientRun({ lastTick: 300 }, respond).run();
    expect(answered).toHaveLength(asked.length);
    for (const { request, operation, outcome, value, time } of answered) {
      const begun = asked.find((each) => each.request === request)!;
      const isRead = operation === 'read';
      expect([outcome, value]).toEqual(isRead ? ['ok', 'found'] : ['fail', begun.value]);
      expect(time).toBe(begun.time + (isRead ? 4 : 6) + WAYS);
    }
  });

  test('is recorded once; late responses are ignored', () => {
    const respond: Respond = ({ request }) => ({
      outcome: 'ok',
      after: request % 2 === 0 ? 1 : 30,
    });
    const options = { timeoutTicks: 20, lastTick: 300 };
    const { asked, answered } = new ClientRun(options, respond).run();
    expect(answered).toHaveLength(asked.length);
    for (const { request, outcome, time } of answered) {
      const late = request % 2 === 1;
      expect(outcome).toBe(late ? 'unknown' : 'ok');
      expect(time - asked[request - 1]!.time).toBe(late ? 20 : 1 + WAYS);
    }
  });

  test('is the response if it arrives in the same tick as the timeout', () => {
    const respond: Respond = () => ({ outcome: 'ok', after: 20 - WAYS });
    const options = { timeoutTicks: 20, retries: 3, lastTick: 300 };
    const { answered, attempts, asked } = new ClientRun(options, respond).run();
    expect(attempts).toHaveLength(asked.length);
    expect(new Set(answered.map(({ outcome }) => outcome))).toEqual(new Set(['ok']));
  });

  test('an unknown response triggers an immediate retry on another node', () => {
    const respond: Respond = (attempt) =>
      attempt.node === 1 ? { outcome: 'unknown' } : { outcome: 'ok' };
    const options = { timeoutTicks: 20, retries: 9, lastTick: 0 };
    const { answered, attempts } = new ClientRun(options, respond, { nodes: 2 }).run();
    expect(attempts.map(({ node }) => node)).toEqual([1, 2]);
    expect(answered).toMatchObject([{ outcome: 'ok', time: 2 * (1 + WAYS) }]);
  });

  test('is unknown if the operation was executed but the response is lost', () => {
    const run = new ClientRun({ timeoutTicks: 20, lastTick: 0 });
    run.simulation.net.addRule('answers', { from: [1], to: 'all', loss: 1 });
    expect(run.run().attempts).toHaveLength(1);
    expect(run.answered).toMatchObject([{ outcome: 'unknown', time: 20 }]);
  });

  test('only a failed update is followed by a create of its key', () => {
    const respond: Respond = ({ operation }) => ({
      outcome: operation === 'update' ? 'fail' : 'ok',
    });
    const options = { intervalTicks: 20, keys: { count: 3, distribution: 'uniform' } } as const;
    const { asked } = new ClientRun(options, respond).run();
    const firsts = ['k1', 'k2', 'k3'].map((name) => asked.findIndex(({ key }) => key === name));
    const after = asked.filter((_, i) => !firsts.includes(i));
    const updates = after.filter(({ operation }) => operation === 'update');
    const creates = after.filter(({ operation }) => operation === 'create');
    expect(updates.length).toBeGreaterThan(10);
    expect(creates.map(({ key }) => key)).toEqual(
      updates.slice(0, creates.length).map(({ key }) => key),
    );
    expect(updates.length - creates.length).toBeLessThanOrEqual(2);
    const fails: Respond = ({ operation }) => ({ outcome: operation === 'update' ? 'ok' : 'fail' });
    const refused = new ClientRun(options, fails).run().asked;
    expect(refused.filter(({ operation }) => operation === 'create')).toHaveLength(3);
  });
});

describe('retries', () => {
  /** Returns the attempts of one operation that never gets a response. */
  function attempts(options: Partial<ClientsOptions>, nodes = 5): Attempt[] {
    return new ClientRun({ lastTick: 0, ...options }, never, { nodes }).run().attemptsAt(1);
  }

  test('wait for the timeout plus an exponential backoff', () => {
    const times = attempts({ timeoutTicks: 10, retries: 4, backoffTicks: 3 }).map(
      ({ time }) => time,
    );
    expect(gaps(times)).toEqual([13, 16, 22, 34]);
    expect(gaps(attempts({ timeoutTicks: 10, retries: 2 }).map(({ time }) => time))).toEqual([
      10, 10,
    ]);
  });

  test('repeat the same operation and request number', () => {
    const [first, ...others] = attempts({ timeoutTicks: 10, retries: 5 });
    expect(others).toHaveLength(5);
    for (const { node: _node, time: _time, ...other } of others) {
      expect(first).toMatchObject(other);
    }
  });

  test('stop at the limit; the outcome is unknown after the last timeout', () => {
    for (const retries of [0, 1, 3]) {
      const options = { timeoutTicks: 10, retries, backoffTicks: 2, lastTick: 0 };
      const run = new ClientRun(options, never).run();
      expect(run.attempts).toHaveLength(retries + 1);
      expect(run.answered).toMatchObject([
        // The attempt was sent one tick before it arrived.
        { outcome: 'unknown', time: run.attempts.at(-1)!.time - 1 + 10, value: 'v1.1' },
      ]);
    }
  });

  test('go to a different node than the previous attempt, if there is one', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const options = { lastTick: 0, timeoutTicks: 5, retries: 8 };
      const run = new ClientRun(options, never, { nodes: 3, seed: `${seed}` }).run();
      const nodes = run.attempts.map(({ node }) => node);
      expect(nodes).toHaveLength(9);
      for (const [i, node] of nodes.slice(1).entries()) expect(node).not.toBe(nodes[i]);
    }
    expect(attempts({ timeoutTicks: 5, retries: 2 }, 1)).toHaveLength(3);
  });

  test('eventually reach every node', () => {
    const nodes = new Set(attempts({ timeoutTicks: 1, retries: 20 }).map(({ node }) => node));
    expect([...nodes].sort()).toEqual([1, 2, 3, 4, 5]);
  });

  test('stop at the first response to any attempt', () => {
    const respond: Respond = ({ node }) => (node === 1 ? { outcome: 'ok', after: 25 } : undefined);
    const options = { timeoutTicks: 10, retries: 9, lastTick: 0 };
    const run = new ClientRun(options, respond).run();
    expect(run.answered).toMatchObject([{ outcome: 'ok', time: 25 + WAYS }]);
    expect(run.attempts).toHaveLength(3);
  });
});

describe('nodes that are down', () => {
  test('cause a timeout and are then avoided for a while', () => {
    const options = { timeoutTicks: 10, retries: 1, lastTick: 300 };
    const { answered, attempts, asked } = new ClientRun(options, undefined, { down: [1] }).run();
    expect(new Set(answered.map(({ outcome }) => outcome))).toEqual(new Set(['ok']));
    expect(new Set(attempts.map(({ node }) => node))).toEqual(new Set([2]));
    const waits = answered.map(({ request, time }) => time - asked[request - 1]!.time);
    const late = waits.filter((ticks) => ticks > 10).length;
    // n1 is tried again 100 ticks after each timeout, by all operations started in the next 10
    // ticks.
    expect(late).toBeGreaterThanOrEqual(3);
    expect(late).toBeLessThan(asked.length / 3);
  });

  test('if all nodes are down, the client retries until it reaches the limit or a node starts', () => {
    const options = { timeoutTicks: 10, retries: 2, lastTick: 0 };
    const run = new ClientRun(options, undefined, { down: range(1, 5) }).run();
    expect(run.answered).toMatchObject([{ outcome: 'unknown', time: 30 }]);
    const back = new ClientRun(options, undefined, { down: range(1, 5) }).run(15);
    expect([back.asked.length, back.attempts.length, back.answered.length]).toEqual([1, 0, 0]);
    back.simulation.start(3);
    back.run(40);
    expect(back.answered).toMatchObject([{ outcome: 'ok', time: 20 + 1 + WAYS }]);
  });

  test('if the coordinator crashes, the operation is retried elsewhere or is unknown', () => {
    const respond: Respond = ({ node }) => ({ outcome: 'ok', after: node === 1 ? 5 : 1 });
    const died = (retries: number) => {
      const run = new ClientRun({ timeoutTicks: 10, retries, lastTick: 0 }, respond);
      run.run(2);
      run.simulation.crash(1);
      return run.run(200).answered;
    };
    expect(died(1)).toMatchObject([{ outcome: 'ok', time: 11 + WAYS }]);
    expect(died(0)).toMatchObject([{ outcome: 'unknown', time: 10 }]);
  });
});

test.each(['open', 'closed'] as const)(
  'a crashed client sends nothing until it restarts: %s loop',
  (loop) => {
    const run = new ClientRun({ loop, intervalTicks: 5, lastTick: 300 }).run(100);
    const client = clientAddress(1);
    run.simulation.crash(client);
    run.run(200);
    run.simulation.start(client);
    run.run(300);
    const times = run.asked.map(({ time }) => time);
    expect(times.filter((time) => time > 100 && time < 200)).toEqual([]);
    // The restart does not double the request rate.
    const before = times.filter((time) => time <= 100).length;
    const after = times.filter((time) => time >= 200).length;
    expect(before).toBeGreaterThan(5);
    expect(Math.abs(after - before)).toBeLessThan(before / 2);
  },
);

describe('puts and request options', () => {
  const PUTS = { mix: { read: 0.5, update: 0, delete: 0, put: 0.5 } };
  const isWrite = ({ operation }: Attempt) => operation !== 'read';

  test('puts follow the mix, write unique values and are not followed by creates', () => {
    const fail: Respond = ({ operation }) => ({ outcome: operation === 'put' ? 'fail' : 'ok' });
    const { asked } = new ClientRun({ ...PUTS, lastTick: WHOLE }, fail).run(WHOLE);
    const found = shares(asked.map(({ operation }) => operation));
    expect(Math.abs(found.get('put')! - 0.5)).toBeLessThan(tolerance(0.5, asked.length));
    const values = asked.filter(isWrite).map(({ value }) => value);
    expect(new Set(values).size).toBe(values.length);
  });

  test('requests have no options by default', () => {
    const { asked } = new ClientRun(PUTS).run();
    expect(asked.filter(({ options }) => options !== undefined)).toEqual([]);
  });

  test('only writes carry the TTL', () => {
    const { asked } = new ClientRun({ ...PUTS, ttlTicks: 30 }).run();
    for (const attempt of asked) {
      expect(attempt.options?.ttlTicks).toBe(isWrite(attempt) ? 30 : undefined);
    }
  });

  test('with hybrid clocks, each client sends the latest timestamp that it has seen', () => {
    const options = { ...PUTS, count: 2, lastTick: 100 };
    const respond: Respond = ({ client, time }) => ({
      outcome: 'ok',
      timestamp: 1000 * client + time,
    });
    const { asked } = new ClientRun(options, respond, { isHybrid: true }).run();
    for (const client of [1, 2]) {
      const own = asked.filter((attempt) => attempt.client === client);
      const seen = own.map((attempt) => attempt.options?.seen ?? 0);
      expect(seen[0]).toBe(0);
      for (const [i, { time }] of own.entries()) {
        const before = own[i - 1];
        // The write was timestamped when it reached the node.
        if (before !== undefined && time > before.time + 1 + WAYS)
          expect(seen[i]).toBe(1000 * client + before.time + 1);
      }
    }
    expect(new ClientRun(options, respond).run().asked[5]!.options).toBeUndefined();
  });

  test('with client timestamps, all attempts of a write share one version', () => {
    const options = { ...PUTS, stamp: 'client', retries: 2, timeoutTicks: 5 } as const;
    const { attempts } = new ClientRun({ ...options, count: 2 }, never).run();
    const versions = new Map<string, Set<string>>();
    for (const attempt of attempts) {
      const { client, request } = attempt;
      const id = `${client} ${request}`;
      const { version } = attempt.options ?? {};
      expect(version === undefined).toBe(!isWrite(attempt));
      if (version === undefined) continue;
      versions.set(id, (versions.get(id) ?? new Set()).add(JSON.stringify(version)));
      expect(version).toMatchObject({ storageId: 2 ** 40 + client, counter: request });
    }
    expect([...versions.values()].every(({ size }) => size === 1)).toBe(true);
    expect(new Set([...versions.values()].flatMap((set) => [...set])).size).toBe(versions.size);
  });

  test("client timestamps use the client's clock and exceed every version it has seen", () => {
    const respond: Respond = () => ({ outcome: 'ok', timestamp: 5000 });
    const options = { ...PUTS, stamp: 'client', firstTick: 10, lastTick: 60 } as const;
    const [first, ...others] = new ClientRun(options, respond).run().asked;
    expect(first!.options!.version.timestamp).toBe(first!.time);
    const later = others.filter(isWrite).filter(({ time }) => time > first!.time + 1 + WAYS);
    const times = later.map(({ options: told }) => {
      const { timestamp, logical } = told!.version;
      return [timestamp, logical];
    });
    expect(times).toEqual(later.map(() => [5000, 1]));
  });
});

test('after a wrong-epoch rejection, the client retries on another node', () => {
  const respond: Respond = ({ node }) =>
    node === 1 ? { outcome: 'fail', reason: 'wrong epoch' } : { outcome: 'ok' };
  const options = { retries: 1, timeoutTicks: 10, lastTick: 0 };
  const run = new ClientRun(options, respond).run();
  expect(run.attempts.map(({ node }) => node === 1)).toEqual([true, false]);
  expect(run.answered).toMatchObject([{ outcome: 'ok' }]);
  const alone = new ClientRun({ ...options, retries: 0 }, respond).run();
  expect(alone.answered).toMatchObject([{ outcome: 'unknown' }]);
});
