import { cluster, keyValueStore, membershipProtocol, type Scenario } from '../../src/index';
import { adaptProtocol } from '../../src/plugins/definition/custom-protocol';
import { kindOf } from '../../src/plugins/definition/plugin-definition';
import { plainDefinition } from '../../src/plugins/definition/protocol';
import {
  eventualTimesOf,
  faultBoundsOf,
  noticeTicksOf,
} from '../../src/scenario/model/cluster-plugins';

const BASE = { name: 'mine', messages: {}, create: jest.fn() };
const OPTIONS = { nodes: 3, tick: '10ms' } as const;
const WITH_UNITS = {
  noticeTime: '1s',
  settleTime: (_: unknown, nodes: number) => `${nodes}s` as const,
  maxClockStep: '500ms',
  maxDiskDelay: '70ms',
} as const;
const IN_TICKS = {
  noticeTicks: () => 100,
  settleTicks: (_: unknown, nodes: number) => 100 * nodes,
  maxClockStepTicks: 50,
  maxDiskDelayTicks: 7,
};

function timesIn(scenario: Scenario) {
  return [noticeTicksOf(scenario), eventualTimesOf(scenario).settleTicks, faultBoundsOf(scenario)];
}

describe.each([WITH_UNITS, IN_TICKS])('the spelling %#', (times) => {
  const expected = [100, 307, { clockStepTicks: 50, diskDelayTicks: 7 }];

  test('gives a membership protocol its times', () => {
    const protocol = membershipProtocol({ ...BASE, ...times });
    expect(timesIn(cluster(OPTIONS, { protocol }))).toEqual(expected);
    expect(kindOf(protocol)).toBe('protocol');
  });

  test('gives a store its times, if it owns its node', () => {
    const store = keyValueStore({ ...BASE, ...times, ownsNode: true });
    expect(timesIn(cluster(OPTIONS, { store }))).toEqual(expected);
    expect(() => keyValueStore({ ...BASE, ...times })).toThrow('is a membership protocol');
  });

  test('is accepted by `protocol`, which only adds `async` and `ownsNode`', () => {
    const given = { ...BASE, ...times };
    for (const each of [plainDefinition(given), { ...given, async: true, ownsNode: true }]) {
      const [, adapted] = adaptProtocol(each);
      expect(adapted.noticeTicks({ protocol: 'mine', introducers: [] }, 3, 10_000)).toBe(100);
      expect(adapted).toMatchObject({ plugin: { infersBounds: true } });
    }
  });
});
