import { cluster, fields, keyValueStore, runScenario } from 'ringsim';
import quorumStore from '../../examples/quorum-store';

/** One node that appends the next number every 2 ms, and syncs after every tenth. */
function counting() {
  const boots: { recovered: number[]; synced: number; appended: number }[] = [];
  const store = keyValueStore({
    name: 'counting',
    messages: {},
    records: { number: { fields: { n: fields.counter } } },
    create: (host) => {
      const recovered = host.disk.recovered.map(({ n }) => n);
      const boot = { recovered, synced: recovered.length, appended: recovered.length };
      boots.push(boot);
      const append = () => {
        const n = ++boot.appended;
        host.disk.append({ kind: 'number', n });
        if (n % 10 === 0) host.disk.sync(() => (boot.synced = n));
        host.setTimer(2, append);
      };
      host.setTimer(2, append);
      return { onOperation: jest.fn(), onMessage: jest.fn() };
    },
  });
  const options = { nodes: 1, duration: '1s', replication: { n: 1, r: 1, w: 1 } } as const;
  return { boots, scenario: cluster({ ...options, disk: { fsync: '1ms' } } as const, { store }) };
}

/** For each restart, the numbers of unsynced records that were kept and lost. */
function unsyncedOf(boots: ReturnType<typeof counting>['boots']) {
  return boots.slice(1).map(({ recovered }, i) => {
    const { synced, appended } = boots[i]!;
    expect(recovered).toEqual(recovered.map((_, index) => index + 1));
    expect(recovered.length).toBeGreaterThanOrEqual(synced);
    return { kept: recovered.length - synced, lost: appended - recovered.length };
  });
}

test.each([
  [undefined, true, false],
  ['lost', false, true],
  ['torn', true, true],
] as const)('recovery after `unsynced: %s` has every synced record', (unsynced, keeps, loses) => {
  const { boots, scenario } = counting();
  const crash = { nodes: 'n1', restartAfter: '5ms', ...(unsynced && { unsynced }) } as const;
  runScenario(scenario.every('40ms..80ms').crash(crash));
  const restarts = unsyncedOf(boots);
  expect(restarts.length).toBeGreaterThan(10);
  expect(restarts.some(({ kept }) => kept > 0)).toBe(keeps);
  expect(restarts.some(({ lost }) => lost > 0)).toBe(loses);
});

test('a failed fsync ends the node, and what it then recovers survives a power failure', () => {
  const { boots, scenario } = counting();
  const run = runScenario(
    scenario
      .at('30ms')
      .disk({ nodes: 'n1', fails: ['sync'], restartAfter: '50ms' })
      .at('60ms')
      .disk({ nodes: 'n1', fails: [] })
      .at('100ms')
      .crash({ nodes: 'n1', unsynced: 'lost', restartAfter: '5ms' }),
  );
  expect(run.events.where({ kind: 'diskFailed' })).toHaveLength(1);
  expect(unsyncedOf(boots).map(({ kept }) => kept)).toEqual([10, 0]);
});

test('a wiped node recovers nothing', () => {
  const { boots, scenario } = counting();
  runScenario(scenario.at('99ms').crash({ nodes: 'n1', wipe: true, restartAfter: '5ms' }));
  expect(boots.map(({ recovered }) => recovered)).toEqual([[], []]);
});

test('a store without records cannot be given a power failure', () => {
  const scenario = cluster({ nodes: 3, duration: '1s', replication: {} }, { store: quorumStore });
  expect(() => scenario.at('5ms').crash({ nodes: 'n1', unsynced: 'lost' })).toThrow(
    'the custom store quorum declares no `records`',
  );
});
