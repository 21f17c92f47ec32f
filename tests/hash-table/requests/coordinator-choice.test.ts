import {
  CoordinatorChoice,
  type ProbeOf,
} from '../../../src/hash-table/requests/coordinator-choice';
import type { RequestContext } from '../../../src/hash-table/requests/request-context';
import type { RequestId } from '../../../src/hash-table/messages/store-messages';
import { IDEAL_PEERS } from '../../../src/hash-table/ring/peers';
import { allNodes } from '../../../src/host/base/address';
import type { Message } from '../../../src/host/base/message';
import { commandOf } from '../../support/production-cluster';

const REPLICAS = [1, 2, 3];

/** A node whose commands should take 3 ticks, on a ring in which n1 to n3 store every key. */
function setUp(owners: number) {
  const clock = { now: 0 };
  const probes: { to: number; id: RequestId }[] = [];
  const context = {
    host: {
      self: 1,
      monotonicNow: () => clock.now,
      send: (to: number, id: RequestId) => probes.push({ to, id }),
    },
    ring: () => ({
      owners: allNodes(owners),
      preferenceList: () => REPLICAS.map((address) => ({ address })),
    }),
    options: { replicas: REPLICAS.length },
    peers: IDEAL_PEERS,
    isReachable: () => true,
    roundTripTicks: () => 1,
    roundTime: { diskTicks: 0 },
    sweepTicks: 100,
  };
  const choice = new CoordinatorChoice(context as unknown as RequestContext);
  const probeOf: ProbeOf = () => {
    const id = { client: 0, request: probes.length };
    return { id, message: id as unknown as Message };
  };
  return { choice, clock, probes, probeOf };
}

test.each([
  { answering: [], avoided: [] },
  { answering: [1], avoided: [] },
  { answering: [2], avoided: [1, 3] },
  { answering: [2, 3], avoided: [1] },
])('n1 is blamed only if another replica passes its probe: %j', ({ answering, avoided }) => {
  const { choice, clock, probes, probeOf } = setUp(3);
  choice.observe(1, 1000, 'k', probeOf);
  choice.probe(REPLICAS);
  clock.now += 2;
  for (const { to, id } of probes) if (answering.includes(to)) choice.onProbeResponse(to, id);
  clock.now += 1000;
  choice.observe(2, 3, 'other', probeOf);
  expect(REPLICAS.filter((node) => choice.isAvoided(node))).toEqual(avoided);
});

test('an avoided replica that is slow again is tried after the other avoided ones', () => {
  const { choice, clock, probes, probeOf } = setUp(3);
  const order = () => choice.candidatesFor(commandOf('increment', 'k', '1'));
  choice.observe(1, 1000, 'other', probeOf);
  for (const { to, id } of probes) if (to === 2) choice.onProbeResponse(to, id);
  clock.now += 1000;
  expect(order()).toEqual([2, 1, 3]);
  clock.now += 1000;
  choice.observe(1, 1000, 'k', probeOf);
  expect(order()).toEqual([2, 3, 1]);
});

test('if all coordinators are slow, a larger cluster gets no more probes', () => {
  const probesIn = (owners: number) => {
    const { choice, clock, probes, probeOf } = setUp(owners);
    for (let i = 0; i < 20; i++) choice.observe(1, 90, 'k', probeOf);
    for (; clock.now < 10_000; clock.now += 10)
      for (const node of allNodes(owners)) choice.observe(node, 200, 'k', probeOf);
    return probes.length;
  };
  expect(probesIn(3)).toBeGreaterThan(0);
  expect(probesIn(30)).toBe(probesIn(3));
});
