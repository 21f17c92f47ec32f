/** Fixed runs of the request path under faults. A refactoring must keep their fingerprints. */

import type { Application } from '../../src/application/application';
import { createApplication } from '../../src/application/create-application';
import type { Address } from '../../src/host/base/address';
import {
  type CommandArgument,
  type CommandName,
  executeCommand,
} from '../../src/node/cluster/commands';
import { expectGolden } from '../support/golden';
import { scenarioOf } from '../support/yaml-files';
import { put } from '../support/retried-writes';

const FAULTS = `
  - { at: 1500ms, link: { loss: 10%, duplicate: 10%, reorder: 20%, for: 1s } }
  - { at: 2s, start: { nodes: [n5] } }
  - { at: 2500ms, crash: { nodes: [n1], restartAfter: 1s, unsynced: torn } }
  - { at: 4s, addOwner: n5 }
  - { at: 5500ms, partition: { groups: [[n2], [n1, n3, n4, n5]], for: 1500ms } }
  - { at: 7500ms, crash: { nodes: [n3], restartAfter: 300ms, wipe: true } }
  - { at: 9s, pause: { nodes: [n4], for: 700ms } }
  - { at: 9s, clock: { nodes: [n2], step: 200ms } }
  - { at: 10s, removeOwner: n4 }`;

const PLAIN_MIX = 'mix: { read: 45%, put: 30%, update: 10%, delete: 15% }';
const ATOMIC_MIX =
  'mix: { read: 30%, put: 20%, update: 5%, delete: 10%, setIfAbsent: 10%, compareAndSet: 10%, increment: 15% }';
const LIBRARY = 'libraryClients: 2';
const RING = 'ring: { policy: operator, pending: slot, streamFrom: replaced, epochCheck: on }';

interface Case {
  readonly cluster: string;
  readonly workload: string;
  /** Message kinds that the run must send, so that it keeps covering its part of the path. */
  readonly sends: readonly string[];
}

const CONSENSUS = ['keyCommand', 'keyPrepare', 'keyAccept'];

const CASES: Record<string, Case> = {
  production: {
    cluster: 'preset: production',
    workload: `${LIBRARY}, keys: 6, retries: 0, ${ATOMIC_MIX}`,
    sends: [...CONSENSUS, 'keyRefusal', 'keyLearn', 'clientCommit', 'scanRequest', 'streamKeys'],
  },
  'production with contention and TTLs': {
    cluster: 'preset: production',
    workload: `${LIBRARY}, keys: 2, ttl: 400ms, ${ATOMIC_MIX}`,
    sends: CONSENSUS,
  },
  'atomic without the preset': {
    cluster: `${RING}, storage: { kind: log }, replication: { clock: hybrid, atomic: true }`,
    workload: `keys: 4, ${ATOMIC_MIX}`,
    sends: CONSENSUS,
  },
  lsm: {
    cluster: 'preset: production, storage: { kind: lsm, snapshotEvery: 20 }',
    workload: `${LIBRARY}, keys: 16, ${ATOMIC_MIX}`,
    sends: CONSENSUS,
  },
  cache: {
    cluster: 'preset: production',
    workload: `libraryClients: 3, keys: { count: 8, distribution: zipf },
      cache: { policy: mixed, ttl: 2s, prefetch: sequential, prefetchDepth: 2 },
      mix: { read: 75%, put: 15%, delete: 5%, increment: 5% }`,
    sends: ['clientCacheable', 'clientInvalidate'],
  },
  'vector clocks': {
    cluster: 'preset: production, replication: { clock: vector }',
    workload: `${LIBRARY}, keys: 4, mix: { read: 45%, put: 40%, delete: 15% }`,
    sends: ['siblingsRequest', 'dotRequest'],
  },
  'production without consensus': {
    cluster: 'preset: production, replication: { atomic: false }',
    workload: `${LIBRARY}, keys: 6, ttl: 2s, stamp: client, ${PLAIN_MIX}`,
    sends: ['operation', 'dedupePrepare', 'dedupeAccept', 'offer'],
  },
  'sloppy quorums': {
    cluster: `storage: { kind: log }, replication: { quorum: sloppy, hints: { window: 5s },
      readRepair: blocking, readFrom: quorum, tombstoneGrace: 6s, antiEntropy: { every: 1s } }`,
    workload: `keys: 6, ${PLAIN_MIX}`,
    sends: ['replicaRequest', 'offer', 'syncDigests'],
  },
  'clients as coordinators': {
    cluster: 'coordinator: client, storage: { kind: log }, replication: { readRepair: async }',
    workload: `keys: 6, ${PLAIN_MIX}`,
    sends: ['replicaRequest'],
  },
};

const yamlOf = ({ cluster, workload }: Case) => `
duration: 12s
cluster: { nodes: 5, later: [n5], ${cluster} }
network: { latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
disk: { fsync: 1ms }
workload: { clients: 4, from: 1s, ratePerClient: 8/s, ${workload},
  operations: [
    { at: 1200ms, operation: create, key: once, value: a, coordinator: n2 },
    { at: 3s, operation: create, key: once, value: b, coordinator: n3 },
    { at: 6s, operation: update, key: once, value: c, coordinator: n2 },
    { at: 8s, operation: delete, key: once, coordinator: n1 },
    { at: 11s, operation: read, key: once, coordinator: n5 } ] }
faults: ${FAULTS}
`;

/** Sends the commands that workloads do not: scans, and two attempts of a write with a request ID. */
function sendCommands(application: Application, replies: string[]): void {
  const send = <N extends CommandName>(
    tick: number,
    node: Address,
    name: N,
    argument: CommandArgument<N>,
  ) => {
    application.kernel.at(tick, 'application', () => {
      const active = application.deployment!.server(node).reactor!.active!;
      executeCommand(active, { id: 0, name, argument }, (reply) => {
        const { outcome, reason, previous, keys } = (reply ?? {}) as Record<string, unknown>;
        const parts = typeof reply === 'number' ? [reply] : [outcome, reason, previous, keys];
        replies.push(`${tick} ${name}: ${parts.filter(Boolean).join(' ')}`);
      });
    });
  };
  // n2 is cut off at the second of these times.
  for (const tick of [3000, 6000, 11_000]) {
    const value = String(tick);
    const write = put(value, value, 'id');
    send(tick, 2, 'submit', write);
    send(tick + 100, 3, 'submit', write);
    send(tick, 2, 'scan', { from: 0, count: 100 });
    send(tick, 2, 'count', undefined);
  }
}

test('the fingerprints of the store under faults with seed 1 match the golden ones', () => {
  const results = Object.entries(CASES).map(([name, given]) => {
    const application = createApplication(scenarioOf(yamlOf(given)), '1', []);
    const replies: string[] = [];
    if (application.deployment !== undefined) sendCommands(application, replies);
    application.advance();
    const sent = application.sentByKind().flatMap(({ kind, sent }) => (sent > 0 ? [kind] : []));
    expect([name, given.sends.filter((kind) => !sent.includes(kind))]).toEqual([name, []]);
    return [name, { fingerprint: application.run().fingerprint, replies }] as const;
  });
  expectGolden('store', Object.fromEntries(results));
});
