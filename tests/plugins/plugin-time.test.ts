import { cluster, runScenario } from '../../src';
import type { PluginHost, Run } from '../../src';
import { BareCluster } from '../../src/search/order/bare-cluster';
import { BareSetup } from '../../src/search/order/bare-setup';

const ignore = () => undefined;
const BASE = { name: 'mine', ownsNode: true, messages: {} };
const SIZE = { nodes: 2, duration: '2s' } as const;
const verdictOf = ({ expected: [first] }: Run) =>
  `${first!.verdict.verdict}: ${first!.verdict.reason}`;
const holders = (nodes: ReadonlyMap<string, unknown>) => [...nodes.values()].filter(Boolean).length;

describe.each(['monotonicNow', 'wallNow'] as const)('a lease on %s', (clock) => {
  /** n1 holds it until tick 100, and n2 for 100 ticks from `takeover`. */
  const leases = (takeover: number, properties: object) => {
    const create = (host: PluginHost) => {
      let expiry = host.self === 1 ? 100 : 0;
      if (host.self === 2) host.setTimer(takeover, () => (expiry = host[clock]() + 100));
      return { onMessage: ignore, inspect: () => host[clock]() < expiry };
    };
    return cluster(SIZE, { protocol: { ...BASE, create, ...properties } });
  };
  const invariants = { one: (nodes: ReadonlyMap<string, unknown>) => holders(nodes) <= 1 };

  test.each([
    [50, true],
    [200, false],
  ])('is current on an idle node, with a takeover at %i', (takeover, overlaps) => {
    const scenario = leases(takeover, { invariants });
    expect(verdictOf(runScenario(scenario))).toMatch(overlaps ? /^fail/ : /^pass/);
    const bare = new BareCluster(new BareSetup(scenario, '1'), { from: 1000, seed: 0, steps: [] });
    expect(bare.play(1000)?.site).toBe(overlaps ? 'one' : undefined);
  });

  test.each([
    [150, /^fail: n2 violated one at 1[56]\d ms/],
    [200, /^pass/],
  ])('is checked between handlers, if the second starts by itself at %i', (start, verdict) => {
    const create = (host: PluginHost) => {
      const [from, until] = host.self === 1 ? [0, 200] : [start, 300];
      return { onMessage: ignore, inspect: () => host[clock]() >= from && host[clock]() < until };
    };
    const protocol = { ...BASE, create, invariants };
    expect(verdictOf(runScenario(cluster(SIZE, { protocol })))).toMatch(verdict);
  });

  test('is current in an assumption', () => {
    const assumptions = { free: (_: unknown, nodes: Map<string, unknown>) => holders(nodes) === 0 };
    const run = runScenario(leases(200, { assumptions }).at('1s').crash('n1'));
    expect(run.events.where({ kind: 'crashed' })).toHaveLength(1);
  });

  test('fails an eventual property by lapsing between two samples', () => {
    const create = (host: PluginHost) => {
      let expiry = 1005;
      host.setTimer(1010, () => (expiry = Infinity));
      return { onMessage: ignore, inspect: () => host[clock]() < expiry };
    };
    const eventually = { held: (nodes: ReadonlyMap<string, unknown>) => holders(nodes) > 0 };
    const protocol = { ...BASE, create, eventually, settleTicks: () => 400 };
    expect(verdictOf(runScenario(cluster(SIZE, { protocol })))).toMatch(
      /^fail: held did not hold at 1.005 s/,
    );
  });
});

test('a state that reads no clock is inspected only after its own handlers', () => {
  let calls = 0;
  const create = (host: PluginHost) => {
    if (host.self === 1) host.setTimer(500, () => host.wallNow());
    return { onMessage: ignore, inspect: () => calls++ };
  };
  const properties = { invariants: { a: () => true }, eventually: { b: () => true } };
  runScenario(
    cluster(SIZE, { protocol: { ...BASE, create, ...properties, settleTicks: () => 1 } }),
  );
  expect(calls).toBe(3);
});

describe('an eventual property with 400 ticks to settle', () => {
  /** The property is violated from the first of each pair of ticks to the second. */
  function verdictWith(flips: number[], puts: number[], kind = 'store') {
    const create = (host: PluginHost) => {
      let isCalm = true;
      if (host.self === 1) for (const tick of flips) host.setTimer(tick, () => (isCalm = !isCalm));
      return {
        onMessage: ignore,
        onOperation: (_: unknown, respond: (result: 'ok') => void) => {
          respond('ok');
        },
        inspect: () => isCalm,
      };
    };
    const eventually = { calm: (nodes: ReadonlyMap<string, unknown>) => holders(nodes) === 2 };
    const plugin = { ...BASE, create, eventually, settleTicks: () => 400, noticeTicks: () => 1 };
    const operations = puts.map((tick) => ({ at: `${tick}ms`, operation: 'put', key: 'k' }));
    const scenario = cluster(
      { ...SIZE, replication: { n: 2 }, workload: { operations } } as never,
      {
        [kind]: { ...plugin, ownsNode: kind === 'store' },
      },
    );
    return verdictOf(runScenario(scenario));
  }

  test.each<[string, number[], number[], RegExp]>([
    ['between two samples', [1005, 1010], [], /^fail: calm did not hold at 1.005 s/],
    ['within one tick', [1005, 1005], [], /^fail: calm did not hold at 1.005 s/],
    ['after an operation', [1005, 1400], [1000], /^pass: calm held from 1.4 s on$/],
    ['too long after it', [1005, 1401], [1000], /^fail: .* 1.4 s, .* last operation was at 1 s/],
    ['while operations continue', [1005, 1600], [1000, 1300], /^pass/],
    ['before an operation', [995, 1100], [1000], /^fail: calm did not hold at 995 ms/],
    ['before and after one', [505, 510, 1005, 1100], [1000], /^fail: .* at 505 ms/],
    ['for good after one', [1005], [1000], /^fail: calm did not hold at the end/],
    ['after a late operation', [1905], [1900], /^unknown: .*stop the clients earlier/],
    ['long before the last operation', [1005, 1100], [1000, 1300, 1600, 1900], /^pass/],
    [
      'never, although clients work to the end',
      [],
      [300, 600, 900, 1200, 1500, 1900],
      /^pass.*only samples/,
    ],
    ['never, and clients rest once', [], [300, 1200, 1500, 1900], /^pass: .* on$/],
  ])('is violated %s', (_, flips, puts, verdict) => {
    expect(verdictWith(flips, puts)).toMatch(verdict);
  });

  test('gets no more time from operations that its plug-in never sees', () => {
    expect(verdictWith([1005, 1100], [1000], 'protocol')).toMatch(/^fail/);
  });
});

describe('an eventual property of a large cluster', () => {
  class Hidden {
    #size = 0;
    get size() {
      return this.#size;
    }
    add() {
      this.#size = 1;
    }
    clear() {
      this.#size = 0;
    }
  }

  function run(stateOf: () => Set<number> | Hidden) {
    let evaluations = 0;
    const create = (host: PluginHost) => {
      const errors = stateOf();
      for (let tick = 500; tick < 1000; tick += 10) host.setTimer(tick, ignore);
      host.setTimer(1005, () => errors.add(1));
      host.setTimer(1010, errors.clear.bind(errors));
      return { onMessage: ignore, inspect: () => ({ errors }) };
    };
    const calm = (nodes: ReadonlyMap<string, unknown>) => {
      evaluations++;
      return [...nodes.values()].every((each) => (each as { errors: Hidden }).errors.size === 0);
    };
    const protocol = { ...BASE, create, eventually: { calm }, settleTicks: () => 400 };
    const verdict = verdictOf(runScenario(cluster({ ...SIZE, nodes: 20 }, { protocol })));
    return { verdict, evaluations };
  }

  test('is evaluated after the handlers that change a state, and few others', () => {
    const { verdict, evaluations } = run(() => new Set());
    expect(verdict).toMatch(/^fail/);
    expect(evaluations).toBeLessThan(200);
  });

  test('sees a change in a private field', () => {
    expect(run(() => new Hidden()).verdict).toMatch(/^fail/);
  });
});
