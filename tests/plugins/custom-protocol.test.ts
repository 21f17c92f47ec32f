import { join } from 'node:path';
import { cluster, fields, loadScenario, membershipProtocol, runScenario } from '../../src/index';
import { explained } from '../support/explained-runs';
import { tempDirectoryPerTest } from '../support/cli-program';
import { clusterInTicks } from '../support/cluster-in-ticks';

const a = tempDirectoryPerTest();

/** A protocol whose view contains only itself. It sends its introducers one message per period. */
const lonely = membershipProtocol({
  name: 'lonely',
  messages: { alone: { fields: {} } },
  parameters: {
    periodTicks: {
      what: 'Interval between messages.',
      kind: 'time',
      min: 1,
      default: '1s',
      inCourse: 5,
    },
  },
  noticeTicks: () => 10,
  create(host, { introducers, periodTicks }) {
    const period = () => {
      for (const to of introducers) host.send(to, { kind: 'alone' });
      host.setTimer(periodTicks, period);
    };
    period();
    return { onMessage: () => undefined };
  },
});
const protocols = [lonely];

test('a custom protocol can be selected in tick-based or scenario-file options', () => {
  const inTicks = clusterInTicks(
    { nodes: 2, membership: { protocol: lonely.name } },
    { protocols },
  );
  expect(inTicks.cluster.membership).toMatchObject({ protocol: 'lonely', periodTicks: 5 });
  const membership = { protocol: lonely.name, period: '20ms' };
  const inWords = cluster({ nodes: 2, duration: '1s', membership }, { protocols });
  expect(inWords.cluster.membership).toMatchObject({ protocol: 'lonely', periodTicks: 20 });
  const later = inWords.at('500ms').crash('n2');
  // n1 sends in all 50 periods; n2 crashes in its 26th.
  expect(runScenario(later).counts.network.sent).toBe(50 + 26);
});

test('a custom protocol can be selected in a scenario file', () => {
  a.here.write('x.yaml', 'duration: 9s\ncluster: { nodes: 3, membership: lonely }\n');
  const scenario = loadScenario(join(a.here.path, 'x.yaml'), { protocols });
  const run = runScenario(scenario, { events: 'messages' });
  expect(run.measures.load.kinds.find(({ kind }) => kind === 'alone')!.sent).toBe(3 * 9);
  expect(run.verdicts.find(({ check }) => check === 'viewsAgree')!.verdict).not.toBe('pass');
  expect(JSON.parse(JSON.stringify(scenario))).toEqual(expect.objectContaining({ name: 'x' }));
});

test("events and explanations use the protocol's message names", () => {
  const membership = { protocol: lonely.name };
  const faults = [{ id: 'cut', at: 7, link: { loss: 1 } }];
  const scenario = clusterInTicks(
    { nodes: 2, durationTicks: 20, membership, faults },
    { protocols },
  );
  const { events } = runScenario(scenario, { events: 'messages' });
  expect(new Set(events.where({ kind: 'sent' }).map(({ type }) => type))).toEqual(
    new Set(['alone']),
  );
  const [lost] = events.where({ kind: 'lost' });
  expect(explained(scenario, '1', lost!.id)[0]).toMatch(
    /^At tick \d+ \(event \d+\), the alone message from n\d to n1 was lost\./,
  );
});

test('rejects an unregistered protocol, an unknown parameter and a duplicate or invalid name', () => {
  const membership = { protocol: lonely.name };
  expect(() => clusterInTicks({ nodes: 2, membership })).toThrow(
    'membership.protocol: unknown protocol "lonely", expected one of heartbeat, swim, lifeguard, phi',
  );
  const perod = { ...membership, perodTicks: 3 };
  expect(() => clusterInTicks({ nodes: 2, membership: perod }, { protocols })).toThrow(
    'membership.perodTicks: lonely has no such parameter, did you mean periodTicks?',
  );
  expect(() => clusterInTicks({ nodes: 2 }, { protocols: [lonely, lonely] })).toThrow(
    'protocol.name: a protocol named lonely already exists',
  );
  expect(() => membershipProtocol({ ...lonely, name: 'no name' })).toThrow(
    'protocol: name: must start with a letter and have at most 31 letters, digits and dashes',
  );
});

test('field codecs report their encoded size', () => {
  const small = fields.unsigned(9);
  expect([small.size(3), fields.listOf(small, 4).size([1, 2])]).toEqual([1, 4]);
});
