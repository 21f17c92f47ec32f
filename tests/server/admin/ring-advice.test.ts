import { changeCostOf } from '../../../src/hash-table/ring/diagnosis';
import {
  changeCostWarning,
  diagnosisFields,
  forceWarnings,
} from '../../../src/server/admin/ring-advice';
import { RingOperator } from '../../../src/server/admin/ring-operator';
import { commandOf, ProductionCluster } from '../../support/production-cluster';

const KEYS = 400;

test('a single node with a damaged WAL is told to run salvage, not to wait for peers', () => {
  const only = { nodes: [1] };
  const sim = new ProductionCluster({ nodes: 3, later: ['n2', 'n3'] }).wait(3);
  for (const key of 'abcdefgh') sim.request(1, 'put', key, key);
  sim.inject({ disk: only, rot: 'log', bytes: [100, 101] }, { crash: only, restartAfter: 10 });
  const facts = sim.wait(5).active(1)!.node.ringFacts()!;
  const fields = Object.values(diagnosisFields(facts, (nodes) => `n${nodes.join()}`));
  expect(fields).toContain('Stop n1 and run the salvage command on its data directory.');
});

test('the loss of two of three owners blocks the ring, and force-remove warns of data loss', () => {
  const sim = new ProductionCluster({ nodes: 3 }).wait(5);
  sim.inject({ crash: { nodes: [2, 3] } });
  const facts = sim.wait(30).active(1)!.node.ringFacts()!;
  const list = (nodes: readonly number[]) =>
    nodes
      .map((node) => `n${node}`)
      .sort()
      .join(' ');
  expect(diagnosisFields(facts, list)).toMatchObject({
    ring_health: 'blocked',
    down: 'n2 n3',
    problem_1: expect.stringContaining('no quorum of ring members is available') as string,
    command_1: 'owners force-remove n2 n3',
  });
  expect(forceWarnings(facts, [2, 3], list)).toEqual([
    expect.stringContaining('Remaining nodes: n1.'),
    expect.stringContaining('100% of the key space is at risk'),
    expect.stringContaining('only 1 of 3 replicas'),
    expect.stringContaining('Shut down n2 n3 and prevent any automatic restart.'),
  ]);
});

test.each(['isConnected', 'isUnreachable'])(
  'force-remove is neither advised nor accepted for an owner that counts as down, but %s',
  (evidence) => {
    const sim = new ProductionCluster({ nodes: 3 }).wait(5).inject({ crash: { nodes: [2, 3] } });
    const active = sim.wait(30).active(1)!;
    const facts = { ...active.ringFacts(), [evidence]: (node: number) => node === 2 };
    const fields = Object.values(diagnosisFields(facts, (nodes) => `n${nodes.join(' n')}`));
    expect(fields).toContainEqual(expect.stringContaining('do not force-remove them: n2.'));
    expect(fields).not.toContainEqual(expect.stringContaining('owners force-remove'));
    const operator = new RingOperator({
      self: 1,
      status: () => active.status(),
      facts: () => facts,
      info: () => ({}),
      ids: () => new Map([1, 2, 3].map((node) => [`n${node}`, node])),
      command: jest.fn(),
    });
    expect(operator.planForce(['n2', 'n3'])).toEqual({
      outcome: 'refused',
      reason: expect.stringContaining('n2 only appears to be down') as string,
    });
  },
);

test('an owner that is running but unreachable is not also called lost', () => {
  const sim = new ProductionCluster({ nodes: 3 }).wait(5).inject({ crash: { nodes: [3] } });
  const facts = sim.wait(30).active(1)!.ringFacts();
  const adviceOf = (isUnreachable: (node: number) => boolean) =>
    JSON.stringify(diagnosisFields({ ...facts, isUnreachable }, (nodes) => `n${nodes.join()}`));
  expect(adviceOf(() => false)).toContain('owners replace n3');
  expect(adviceOf((node) => node === 3)).toContain('cannot reach them: n3');
  expect(adviceOf((node) => node === 3)).not.toContain('owners replace');
});

test('a node outside the ring names the command that adds it, unless it is a spare', () => {
  const sim = new ProductionCluster({ nodes: 4 }).wait(5).inject({ removeOwner: 4 }).wait(5);
  const warningOf = (self: number, isSpare: boolean) => {
    const active = sim.active(self)!;
    jest.useFakeTimers();
    const operator = new RingOperator({
      self,
      isSpare,
      status: () => active.status(),
      facts: () => active.ringFacts(),
      info: () => ({}),
      ids: () => new Map([['node4', 4]]),
      command: jest.fn(),
    });
    expect(operator.healthWarning()).toBeUndefined();
    jest.advanceTimersByTime(10_000);
    jest.useRealTimers();
    return operator.healthWarning();
  };
  expect(warningOf(4, false)).toContain('until you run: owners add node4');
  expect([warningOf(4, true), warningOf(1, false)]).toEqual([undefined, undefined]);
});

describe('a join whose node is down', () => {
  const list = (nodes: readonly number[]) => `n${nodes.join(' n')}`;

  test.each(['slot', 'inflate'] as const)(
    'reports the keys that fail, with pending: %s',
    (pending) => {
      const sim = new ProductionCluster({ nodes: 4, later: ['n4'], ring: { pending } }).wait(3);
      const facts = () => sim.active(1)!.ringFacts();
      sim
        .inject({ start: { nodes: [4] } }, { link: { loss: 1 }, messages: ['streamKeys'] })
        .wait(2);
      expect(changeCostWarning(facts(), list)).toBeUndefined();

      sim.inject({ crash: { nodes: [4] } }).wait(15);
      expect(changeCostWarning(facts(), list)).toMatch(
        /nodes: n4. As a result, \d+% of the key space would lose its quorum with one more failure.*owners remove n4$/,
      );
      const { atRisk } = changeCostOf(facts());

      sim.inject({ crash: { nodes: [3] } }).wait(15);
      expect(diagnosisFields(facts(), list)).toMatchObject({
        problem_2: expect.stringMatching(/\d+% of the key space has no quorum/) as string,
        command_2: 'owners remove n4',
      });
      const { lost } = changeCostOf(facts());
      expect(lost).toBeLessThanOrEqual(atRisk);
      const failing = () => {
        const outcomes: string[] = [];
        sim.await<undefined>((done) => {
          for (let key = 0; key < KEYS; key++)
            sim.submit(1, commandOf('read', `k${key}`), ({ outcome }) => {
              if (outcomes.push(outcome) === KEYS) done(undefined);
            });
        });
        return outcomes.filter((outcome) => outcome !== 'ok').length / KEYS;
      };
      expect(failing()).toBeCloseTo(lost, 1);

      sim.inject({ removeOwner: 4, by: 1 }).wait(1);
      expect(changeCostWarning(facts(), list)).toBeUndefined();
      expect(failing()).toBe(0);
    },
  );
});

test.each(['rebuilding', 'noSpace'] as const)(
  'the outage of one owner costs quorums if another has the condition %s',
  (condition) => {
    const sim = new ProductionCluster({ nodes: 3 }).wait(5).inject({ crash: { nodes: [3] } });
    const facts = sim.wait(15).active(1)!.ringFacts();
    const conditionsOf = (node: number) => (node === 2 ? [condition] : []);
    expect(diagnosisFields(facts, String)['problem_1']).toContain('Every key still has a quorum');
    expect(diagnosisFields({ ...facts, conditionsOf }, String)['problem_1']).toContain(
      'Up to 100% of the key space has no quorum',
    );
  },
);

test('the replacement of a lost owner is told to start in its zone', () => {
  const sim = new ProductionCluster({ nodes: 3, zones: 3 }).wait(5);
  sim.inject({ crash: { nodes: [3] } });
  const facts = sim.wait(30).active(1)!.node.ringFacts()!;
  expect(Object.values(diagnosisFields(facts, (nodes) => `n${nodes.join()}`))).toContainEqual(
    expect.stringContaining('start a new node with --spare --zone c,'),
  );
});
