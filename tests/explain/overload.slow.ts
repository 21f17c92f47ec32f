import store from '../../examples/quorum-store';
import { cluster, runScenario } from '../../src/index';
import { ANOMALIES } from '../support/anomalies';
import { explained, explanationOf, unwrap } from '../support/explained-runs';
import { pinnedScenarioOf } from '../support/pinned-settings';

function explain(
  check: string,
  { cluster = '', workload = 'keys: 100, retries: 0', faults = '', more = '', nodes = 3 },
): string {
  const yaml = `duration: 12s
cluster: { nodes: ${nodes}, replication: { n: 3 }, ${cluster} }
workload: { clients: 3, ratePerClient: 6/s, mix: { put: 100% }, ${workload} }
faults: [${faults}]
${more}`;
  return explanationOf(yaml, check);
}

function numberIn(text: string, pattern: RegExp): number {
  expect(text).toMatch(pattern);
  return Number(pattern.exec(text)![1]);
}

describe('what kept a node busy', () => {
  test('retries, after the trigger has ended', () => {
    const { fault } = ANOMALIES.find(({ name }) => name.startsWith('S26'))!;
    const yaml = fault.replace('35s', '22s').replace('25s', '15s');
    const text = explanationOf(yaml, 'availability');
    expect(text).toContain('by a factor of 10. That had already ended at 14 s');
    expect(text).not.toContain('was hot');

    const { events } = runScenario(pinnedScenarioOf(yaml), { seed: '1', events: 'messages' });
    const node = `n${numberIn(text, /What kept n(\d) busy/)}`;
    const last = numberIn(text, /^At .*?\(event (\d+)/m);
    const handled = events
      .where({ kind: 'delivered', node })
      .filter(({ id, time }) => id < last && time > 10_000);
    const rootOf = (id: number): string => {
      const event = events.at(id - 1)!;
      return event.kind === 'timer' ? event.timer : event.cause === 0 ? '' : rootOf(event.cause);
    };
    const workOf = (some: typeof handled) =>
      some.reduce((all, each) => all + each.serviceTicks!, 0);
    const shareOf = (some: typeof handled) => (100 * workOf(some)) / workOf(handled);
    const retries = shareOf(handled.filter(({ id }) => rootOf(id) === 'askAgain'));
    const requests = shareOf(handled.filter(({ type }) => type === 'replicaRequest'));
    // The report rounds, and starts at the first long wait instead of at the fault.
    expect(Math.abs(numberIn(text, /Retries made up (\d+)%/) - retries)).toBeLessThan(2);
    expect(Math.abs(numberIn(text, /replicaRequest \((\d+)%/) - requests)).toBeLessThan(2);
    expect(retries).toBeGreaterThan(20);
  });

  test('a cluster that does not recover, and its first false removal', () => {
    const { fault } = ANOMALIES.find(({ name }) => name.startsWith('S26'))!;
    const yaml = fault
      .replace('35s', '27s')
      .replace(/^expect:.*/ms, 'expect: [{ recovers: { within: 1s } }, noFalseRemovals]');
    expect(explanationOf(yaml, 'recovers')).toMatch(
      /attempts per operation.*already ended at 14 s/,
    );
    const removal = explanationOf(yaml.replace('27s', '16s'), 'noFalseRemovals');
    expect(removal).toMatch(/n\d's ack waited 1[\d.]+ s in n\d's queue/);
    expect(removal).not.toContain('was hot');
  });

  test('a hot key, without any fault', () => {
    const text = explain('availability', {
      cluster: 'cpu: { perMessage: 40ms }',
      workload: 'keys: { count: 10, distribution: zipf }, retries: 0',
    });
    expect(text).toMatch(/The key "k[01]" was hot/);
    expect(text).toContain('Retries made up 0% of that work');
    expect(text).toContain('The load exceeded the capacity that cluster.cpu sets.');
  });

  test('repair, and the probe that waited behind it', () => {
    const yaml = `duration: 25s
cluster: { nodes: 4, membership: swim, replication: { n: 3 }, ring: { hash: murmur3, policy: auto }, cpu: { perMessage: 60ms } }
workload: { clients: 1, ratePerClient: 1/s, keys: { count: 400, preload: true }, to: 6s }
faults: [{ at: 7s, leave: n4 }]
expect: [noFalseRemovals]`;
    const text = explanationOf(yaml, 'noFalseRemovals');
    expect(numberIn(text, /and repair (\d+)%/)).toBeGreaterThan(70);
    expect(text).toMatch(/In the probe that failed, .{0,60} late \(waiting in n\d's queue/);
  });

  test('a full queue, during a surge', () => {
    const text = explain('availability', {
      cluster: 'cpu: { perMessage: 10ms, queue: 8 }',
      faults: '{ at: 10s, surge: { by: 5, for: 5s } }',
    });
    expect(text).toMatch(/overload: .*a full queue dropped its messages/);
    expect(text).toMatch(/its queue dropped \d+ messages.* followed a step at 10 s: surge/);
    expect(text).toContain('Active faults:');
  });

  test('a slowdown, although harmless faults came after it', () => {
    const text = explain('availability', {
      cluster: 'cpu: { perMessage: 100us }',
      faults: `{ at: 9s, slow: { nodes: [n2, n3], by: 1000 } },
  { at: 9010ms, pause: { nodes: n1, for: 2ms } },
  { at: 9020ms, slow: { nodes: n1, by: 2, for: 10ms } }`,
    });
    expect(text).toContain('waited because of a step at 9 s: n2 and n3 slowed down');
    expect(text).not.toContain('overload followed');
  });

  test("a custom store's messages, of which the share of repair is unknown", () => {
    const scenario = cluster(
      {
        duration: '7s',
        nodes: 3,
        replication: {},
        cpu: { perMessage: '30ms' },
        workload: { clients: 2, ratePerClient: '15/s', retries: 0 },
      },
      { store },
    );
    const last = runScenario(scenario, { seed: '1' }).events.where({ kind: 'answered' }).at(-1)!;
    expect(unwrap(explained(scenario, '1', last.id))).toContain('% of that work.');
  });

  test('no retries, if the network duplicated the messages', () => {
    const text = explain('availability', {
      cluster: 'cpu: { perMessage: 20ms }',
      faults: '{ at: 6s, link: { duplicate: 100% } }',
    });
    expect(text).toContain('Retries made up 0% of that work');
  });

  test('the pages of a stream that were sent again', () => {
    const yaml = `duration: 20s
cluster: { nodes: 4, later: [n4], replication: { offerRetry: 1s }, ring: { hash: murmur3, pending: slot },
  cpu: { perMessage: 1ms, perKilobyte: 120ms, membershipFirst: true } }
workload: { clients: 1, ratePerClient: 1/s, keys: { count: 100, preload: true } }
faults: [{ at: 6s, start: n4 }, { at: 8s, addOwner: n4 },
  { at: 8s, link: { from: n4, messages: [want], loss: 100% } }]
expect: [{ ringChangesFinish: { within: 10s } }]`;
    expect(
      numberIn(explanationOf(yaml, 'ringChangesFinish'), /Retries made up (\d+)%/),
    ).toBeGreaterThan(0);
  });

  test('a ring change', () => {
    const text = explain('availability', {
      cluster:
        'ring: { hash: murmur3, pending: slot }, cpu: { perMessage: 1ms, perKilobyte: 60ms }',
      workload: 'keys: { count: 1500, preload: true }, retries: 0',
      faults: '{ id: shrink, at: 9s, removeOwner: n3 }',
      nodes: 4,
    });
    expect(text).toContain('followed a step at 9 s: a ring change (step "shrink").');
  });

  test('nothing, if the messages waited only for a pause', () => {
    const scenario = pinnedScenarioOf(`duration: 9s
cluster: { nodes: 3, replication: { n: 3 }, cpu: { perMessage: 100us } }
workload: { clients: 3, ratePerClient: 6/s }
faults: [{ at: 6s, pause: { nodes: [n2, n3], for: 2s } }]`);
    const { events } = runScenario(scenario, { seed: '1' });
    const resumed = events.where({ kind: 'answered' }).find(({ time }) => time > 8_000)!;
    const text = unwrap(explained(scenario, '1', resumed.id));
    expect(text).toContain('resumed at 8 s');
    expect(text).not.toContain('What kept');
  });
});

describe('unanswered operations', () => {
  const thin = '{ at: 1s, link: { from: [n1, n2, n3], to: [n1, n2, n3], bandwidth: 2500B } }';

  test('retries keep a link full, and the example is the last operation', () => {
    const faults = `${thin}, { at: 5s, pause: { nodes: [n2, n3], for: 2s } }`;
    const text = explain('availability', { workload: 'keys: 100, retries: 3', faults });
    expect(text).toMatch(/overload: \d+, .* waited for a limited link/);
    expect(numberIn(text, /issued the put .*? at ([\d.]+) s/)).toBeGreaterThan(7);
    expect(text).toMatch(
      /What kept n\d's link busy.*attempts per operation.*because of a step at 1 s/,
    );
  });

  test('replies after the end of an attempt are late', () => {
    const parts = {
      cluster: 'zones: 3',
      workload: 'retries: 1',
      more: 'network: { zoneLatency: 300ms }',
    };
    expect(explain('availability', parts)).toContain('replies: 2 arrived too late and 1 arrived.');
  });

  test.each([
    [
      'latency: .* one message took up to 300 ms .*network.zoneLatency',
      { cluster: 'zones: 3', more: 'network: { zoneLatency: 300ms }' },
    ],
    [
      'latency: .* one message took up to 800 ms',
      {
        cluster: 'cpu: { perMessage: 1ms }',
        faults: '{ at: 6s, link: { latency: 800ms, bandwidth: 1MB } }',
      },
    ],
    [
      'slow disk: .* one disk operation took up to 2',
      {
        cluster: 'storage: { kind: log }',
        faults: '{ at: 6s, disk: { nodes: [n1, n2, n3], slow: 2s } }',
      },
    ],
    ['overload: ', { cluster: 'cpu: { perMessage: 60ms }', more: 'network: { loss: 2% }' }],
  ])('the largest cause is %s', (cause, parts) => {
    const text = explain('availability', parts);
    expect(text).toMatch(new RegExp(`^\\d+ operations were not answered \\(.*?\\): ${cause}`));
    expect(text).not.toContain('none of its messages');
  });
});

describe('a ring change', () => {
  const join = (store: string, network: string) =>
    explanationOf(
      `duration: 16s
cluster: { nodes: 7, later: [n7], zones: { a: [n1, n2, n3, n4, n5, n6], b: [n7] },
  ring: { hash: murmur3, pending: slot, epochCheck: on }, replication: { n: 3, ${store} } }
network: { ${network} }
workload: { clients: 1, ratePerClient: 60/s, keys: 1000, mix: { put: 100% }, to: 7s }
faults: [{ at: 7s, start: n7 }, { at: 10s, addOwner: n7 }]
expect: [{ ringChangesFinish: { within: 500ms } }]`,
      'ringChangesFinish',
    );

  test('is slowed by long round trips', () => {
    expect(join('', 'zoneLatency: 300ms')).toMatch(
      /in sequence, and .*n7.* was delayed by 300 ms of network.zoneLatency/,
    );
  });

  test('is blocked by the memory limit of the joining node, and not by that of the others', () => {
    expect(join('maxMemory: 20kB', '')).toContain('Blocked: n7 has reached the memory limit');
  });
});
