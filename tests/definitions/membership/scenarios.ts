/** Scenarios that outlast their failure detectors, and scenarios with many ring changes. */

import { type Document, isValid } from '../../support/random-scenarios';
import type { Choices } from '../choices';
import { healthFaults } from '../clients/sources';

const OWNERS = ['n1', 'n2', 'n3', 'n4'];
const NODES = [...OWNERS, 'n5'];
const QUICK_HEARTBEAT = { protocol: 'heartbeat', fail: '2s', remove: '4s', joinRetry: '1s' };

function timeUpTo(random: Choices, seconds: number): string {
  return `${10 * random.between(1, 100 * seconds)}ms`;
}

function faults(random: Choices, count: number, seconds: number): Document[] {
  return Array.from({ length: count }, () => {
    const nodes = [random.pick(NODES)];
    const length = timeUpTo(random, random.pick([1, 10]));
    const ending = random.maybe(80, { for: length });
    const groups = [nodes, NODES.filter((node) => !nodes.includes(node))];
    const action = random.pick<Document>([
      { crash: random.chance(10) ? NODES : nodes },
      { crash: { nodes, restartAfter: length, ...random.maybe(30, { wipe: true }) } },
      { pause: { nodes, ...ending } },
      { partition: { groups, ...random.maybe(25, { oneWay: true }), ...ending } },
      random.pick([{ leave: nodes }, { crash: nodes }]),
    ]);
    return { at: timeUpTo(random, seconds), ...action };
  }).map((step, i) => ({ id: `fault ${i}`, ...step }));
}

export function churn(random: Choices): Document {
  const membership = random.pick([
    QUICK_HEARTBEAT,
    { ...QUICK_HEARTBEAT, incarnations: random.pick(['learned', 'forgotten']) },
    { protocol: 'swim', heal: random.chance(70) },
    { protocol: 'lifeguard', suspicionMaxTimeoutMult: 1 },
    { protocol: 'phi', threshold: 1.5, remove: '2s' },
  ]);
  const canConverge = ['swim', 'lifeguard'].includes(membership.protocol);
  return {
    tick: '10ms',
    duration: random.pick(['31s', '45s', '90s']),
    cluster: {
      nodes: 5,
      membership,
      ...random.maybe(canConverge ? 50 : 0, { start: 'converged' }),
    },
    network: { latency: '10ms', ...random.maybe(30, { loss: '30%' }) },
    faults: faults(random, random.between(1, 7), random.pick([10, 30])),
  };
}

function ringScenario(random: Choices, steps: Document[]): Document {
  const ring = { policy: 'operator', pending: random.pick(['none', 'slot']) };
  return {
    tick: '10ms',
    duration: random.pick(['11s', '30s', '90s']),
    cluster: { nodes: 5, later: ['n5'], membership: QUICK_HEARTBEAT, replication: {}, ring },
    network: { latency: random.pick(['10ms', '200ms']) },
    faults: [{ at: '10ms', start: 'n5' }, ...steps],
  };
}

export function ringChanges(random: Choices): Document {
  const requests = Array.from({ length: random.between(1, 4) }, (_, i) => {
    const by = random.maybe(60, { by: random.pick(OWNERS) });
    const action = random.pick<Document>([
      { addOwner: { node: random.pick(['n4', 'n5']), ...by } },
      { addOwner: { node: 'n5', replaces: random.pick(OWNERS), ...by } },
      { removeOwner: { node: random.pick(['n4', 'n5']), ...by } },
      { forceRemove: { nodes: [random.pick(OWNERS)], ...by } },
    ]);
    return { id: `request ${i}`, at: timeUpTo(random, 10), ...action };
  });
  const scenario = ringScenario(random, [...requests, ...faults(random, random.between(0, 3), 10)]);
  return isValid(scenario) ? scenario : ringChanges(random);
}

/** A ring change after faults of any kind, many of which never end. */
export function lastingFaults(random: Choices): Document {
  const request = random.pick([
    { removeOwner: 'n4' },
    { addOwner: 'n5' },
    { addOwner: { node: 'n5', replaces: 'n4' } },
  ]);
  return {
    duration: random.pick(['12s', '30s']),
    cluster: { nodes: 5, later: ['n5'], preset: 'production', ring: { tokens: 4 } },
    faults: [
      { at: '1s', start: 'n5' },
      ...Array.from({ length: random.between(1, 2) }, () =>
        random.pick(healthFaults(random, NODES)),
      ).flat(),
      { at: '6s', ...request },
    ],
  };
}
