import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Expectations } from '../../../../src/analysis/checks/expectations';
import { runToEnd } from '../../../../src/run/run-to-end';
import { LastWriteWins } from '../../../../src/hash-table/conflicts/last-write-wins';
import { Promises } from '../../../../src/hash-table/replica/promises';
import { APPLIED } from '../../../../src/hash-table/requests/command';
import { FastPath } from '../../../../src/hash-table/requests/linearizable/fast-path';
import { KeyHistories } from '../../../../src/hash-table/requests/linearizable/key-histories';
import { KeyQueue } from '../../../../src/hash-table/requests/linearizable/key-queue';
import { KeyState } from '../../../../src/hash-table/requests/linearizable/key-state';
import type { KeyCommand } from '../../../../src/hash-table/requests/linearizable/messages';
import { Round } from '../../../../src/hash-table/requests/linearizable/round';
import type { QuorumCall } from '../../../../src/hash-table/requests/quorum-call';
import { guaranteedChecks } from '../../../../src/search/plan/guaranteed-checks';
import { failureIn } from '../../../../src/search/shrink/trials';
import { verdictsOf } from '../../../support/anomalies';
import { auditCheck } from '../../../support/audit-explanation';
import { patchMethod } from '../../../support/patch-method';
import { shrinkFailure } from '../../../support/shrink-helpers';
import { pinnedScenarioOf, pinned } from '../../../support/pinned-settings';

const SEEDS = ['1', '2', '3', '4', '5'];
/** About one seed in three exposes the rarest of the planted bugs. */
const SEARCHED_SEEDS = Array.from({ length: 20 }, (_, i) => String(i + 1));
const RACING = `duration: 2s
cluster:
  nodes: 3
  membership: { protocol: lifeguard }
  ring: { policy: operator, pending: slot, streamFrom: replaced, epochCheck: on }
  replication: { atomic: true, clock: hybrid, timeout: 200ms }
network: { latency: { distribution: exponential, floor: 1ms, mean: 4ms } }
faults:
  - { at: 0s, clock: { nodes: n1, step: 100ms } }
  - { at: 0s, link: { messages: [replicaRequest, keyPrepare, keyAccept, keyResponse], loss: 30% } }
workload:
  { clients: 8, thinkTime: 10ms, keys: 4, mix: { read: 45%, put: 45%, increment: 10% } }
expect: [lemmasHold]
`;

function stub(owner: { readonly prototype: object }, method: string, result: unknown) {
  return () => {
    patchMethod(owner, method, () => () => result);
  };
}

function readWith(change: (call: QuorumCall) => Partial<QuorumCall>) {
  return () => {
    patchMethod(FastPath, 'resultOfRead', (original) => {
      return function (this: FastPath, call: QuorumCall): unknown {
        return original.call(this, { ...call, ...change(call) });
      };
    });
  };
}

function ignorePromisedRecords(): void {
  patchMethod(Round, 'onReply', (original) => {
    return function (this: Round, from: number, reply: object) {
      original.call(this, from, { ...reply, record: undefined });
    };
  });
}

function sendEveryPutPlain(): void {
  patchMethod(KeyQueue, 'isPlainPut', () => (command: KeyCommand) => command.type === 'put');
}

/** A regression scenario without the read that shows the damage to a client. */
function unobserved(name: string) {
  const text = readFileSync(join(__dirname, '../../../search/found', `${name}.yaml`), 'utf8');
  return pinnedScenarioOf(
    text.replace(/.*id: check.*\n/, '').replace('[linearizable]', '[lemmasHold]'),
  );
}

afterEach(() => {
  jest.restoreAllMocks();
});

test.each(SEEDS)('passes while puts, reads and rounds race (seed %s)', (seed) => {
  expect(verdictsOf(pinned(RACING), seed)).toEqual(['lemmasHold: pass']);
});

test('passes if a read completes a round while a replica is pending', () => {
  const yaml = `duration: 1s
cluster:
  nodes: 4
  membership: { protocol: lifeguard }
  ring: { policy: operator, pending: slot, streamFrom: replaced, epochCheck: on }
  replication: { atomic: true, clock: hybrid, timeout: 200ms }
network: { latency: { distribution: exponential, floor: 1ms, mean: 4ms } }
faults:
  - { at: 100ms, removeOwner: n4 }
  - { at: 0s, link: { messages: [streamKeys, keyAccepted], loss: 100% } }
  - { at: 0s, link: { messages: [replicaRequest], loss: 20% } }
workload:
  { clients: 24, from: 500ms, thinkTime: 10ms, keys: 10, mix: { read: 90%, increment: 10% } }
expect: [lemmasHold]`;
  expect(verdictsOf(pinned(yaml), '3')).toEqual(['lemmasHold: pass']);
});

test('passes if replicas evict their evidence early', () => {
  patchMethod(KeyHistories, 'expire', () => {
    return function (this: KeyHistories) {
      if (this.bytes > 10_000) this.shrink();
    };
  });
  expect(verdictsOf(pinned(RACING), '1')).toEqual(['lemmasHold: pass']);
});

test('a lineage that omits rounds does not excuse a command without an effect', () => {
  const knobs = 'nodes: 3\n  knobs: { consensusPendingOverheadBytes: 0 }';
  const scenario = pinnedScenarioOf(RACING.replace('nodes: 3', knobs));
  expect(failureIn(scenario, '1')).toBeUndefined();
  stub(KeyState, 'find', APPLIED)();
  expect(failureIn(scenario, '1')?.reason).toContain('had no effect');
});

test.each([
  ['Base', 'pass over a write', ignorePromisedRecords],
  ['Once', 'repeat a write', stub(KeyState, 'find', 'new')],
  ['Once', 'had no effect', stub(KeyState, 'find', APPLIED)],
  ['Read', 'served a read below', stub(Promises, 'openOf', undefined)],
  ['Read', 'missed a write', readWith(() => ({ replies: [] }))],
  ['Read', 'can still pass over', readWith(({ replies }) => ({ replies: replies.slice(0, 1) }))],
  ['Witness', 'sent a plain put below', sendEveryPutPlain],
  ['Witness', 'denied a put', stub(KeyHistories, 'isHidden', false)],
  ['Witness', 'too few witnesses', stub(KeyState, 'findOverwrittenPut', APPLIED)],
])('the %s lemma reports "%s"', (lemma, problem, plant) => {
  plant();
  const scenario = pinnedScenarioOf(RACING);
  const isReported = (seed: string) => {
    const checks = new Expectations(scenario);
    const [result] = checks.finish(runToEnd(scenario, seed, checks.sinks));
    return new RegExp(`the ${lemma} lemma [^;]*${problem}`).test(result!.verdict.reason);
  };
  expect(SEARCHED_SEEDS.some(isReported)).toBe(true);
});

test.each([
  ['Adoption', 'round-builds-on-a-late-put', '1', stub(KeyState, 'mayBuildOnRecord', true)],
  ['Order', 'five-replicas-lose-a-put', '32', stub(KeyState, 'findOverwrittenPut', APPLIED)],
])('the %s lemma explains %s without a read', (lemma, name, seed, plant) => {
  const scenario = unobserved(name);
  expect(failureIn(scenario, seed)).toBeUndefined();
  plant();
  expect(failureIn(scenario, seed)?.reason).toContain(`the ${lemma} lemma`);
  expect(auditCheck(scenario, seed, 'lemmasHold')).toEqual([]);
});

test('the Order lemma reports a put that is acknowledged below a completed one', () => {
  const scenario = pinnedScenarioOf(`duration: 6s
cluster: { nodes: 3, preset: production }
workload:
  operations:
    - { at: 5s, operation: put, key: k, value: first, coordinator: n1 }
    - { at: 5020ms, operation: put, key: k, value: second, coordinator: n3 }
faults:
  - { at: 2s, clock: { nodes: n1, step: 300ms } }
  - { at: 4s, link: { from: n1, to: n3, messages: [replicaRequest], loss: 100% } }
expect: [lemmasHold]`);
  expect(failureIn(scenario, '1')).toBeUndefined();
  stub(LastWriteWins, 'decide', 'store')();
  expect(failureIn(scenario, '1')?.reason).toMatch(/^the Order lemma .* gave effect/);
});

test('a shrunk failure breaks the same lemma', () => {
  stub(KeyState, 'mayBuildOnRecord', true)();
  const scenario = unobserved('round-builds-on-a-late-put');
  const { smallest, failure } = shrinkFailure(scenario, '1');
  expect(smallest.durationTicks).toBeLessThan(scenario.durationTicks);
  expect(failureIn({ ...smallest, expect: scenario.expect }, '1')).toMatchObject({
    check: 'lemmasHold',
    code: failure.code,
  });
});

test('is guaranteed for an atomic store', () => {
  expect(guaranteedChecks(pinnedScenarioOf(RACING))).toContainEqual({ check: 'lemmasHold' });
});
