/** Random sequences of the calls that a test can make. */

import * as fc from 'fast-check';
import { cluster, InputError, loadScenario, type Scenario, WaitError } from '../../../src/index';
import type { InjectedStep, Simulation } from '../../../src/api/simulation/simulation';
import type { SimulatedOperation } from '../../../src/api/simulation/operations';

const workload = { clients: 2, keys: 2, thinkTime: '20ms', from: '0s' } as const;
const base = { duration: '12s', nodes: 4, later: ['n4'] } as const;

export const CLUSTERS: Readonly<Record<string, () => Scenario>> = {
  heartbeats: () => cluster({ ...base, replication: { hints: {}, antiEntropy: {} }, workload }),
  'vector clocks': () =>
    cluster({ ...base, membership: 'phi', replication: { clock: 'vector' }, ring: 'auto' }),
  production: () =>
    cluster({ ...base, preset: 'production', workload: { ...workload, thinkTime: '200ms' } }),
  'a course test': () => loadScenario('testcases/update.conf'),
};

const node = fc.constantFrom('n1', 'n2', 'n3', 'n4');
const key = fc.constantFrom('k1', 'k2');
const ticks = fc.constantFrom(0, 1, 2, 20, 100, 700);
const lasting = fc.constantFrom({}, { for: '20 ticks' }, { for: '100 ticks' });

const step = fc
  .tuple(node, node, key, lasting)
  .chain(([a, b, name, time]) =>
    fc.constantFrom<object>(
      { crash: a },
      { crash: { nodes: a, restartAfter: '20 ticks' } },
      { crash: { random: 1, restartAfter: '100 ticks', wipe: true } },
      { start: a },
      { start: 'n4' },
      { leave: a },
      { stop: { nodes: a, restartAfter: '20 ticks' } },
      { pause: { nodes: a, ...time } },
      { partition: { groups: [[a], [b]], ...time } },
      { link: { from: a, to: b, hold: true, ...time } },
      { link: { from: a, operations: ['read', 'put'], loss: '50%', ...time } },
      { lose: { from: a, to: b } },
      { clock: { nodes: a, drift: '10%' } },
      { disk: { nodes: a, slow: '2 ticks' } },
      { plant: { nodes: a, key: name, value: 'planted' } },
      { plant: { nodes: [a], key: name, tombstone: true } },
      { repair: a },
      { addOwner: 'n4' },
      { removeOwner: a },
      { rollingRestart: { nodes: [a], downFor: '20 ticks' } },
    ),
  );

const call = fc.oneof(
  fc.record({ kind: fc.constantFrom('put', 'read', 'delete'), node, key }),
  { arbitrary: fc.record({ kind: fc.constant('inject'), step }), weight: 2 },
  fc.record({ kind: fc.constant('heal'), index: fc.nat() }),
  {
    arbitrary: fc.record({
      kind: fc.constantFrom('runFor', 'settle', 'result', 'runUntil'),
      ticks,
    }),
    weight: 3,
  },
);

export const calls = fc.array(call, { minLength: 25, maxLength: 40 });
export type Call = typeof call extends fc.Arbitrary<infer Each> ? Each : never;

/** Makes calls, and keeps what they return. A call that the state of the run rules out does nothing. */
export class Caller {
  readonly operations: SimulatedOperation[] = [];
  private readonly faults: string[] = [];

  constructor(private readonly sim: Simulation) {}

  make(each: Call): void {
    ignoringRefusals(() => {
      if ('ticks' in each) this.wait(each.kind, each.ticks);
      else if ('step' in each) this.faults.push(this.sim.inject(each.step as InjectedStep).id);
      else if ('index' in each) this.sim.heal(this.faults[each.index % this.faults.length]);
      else {
        const target = this.sim.node(each.node);
        const value = `v${this.operations.length}`;
        this.operations.push(
          each.kind === 'put' ? target.put(each.key, value) : target[each.kind](each.key),
        );
      }
    });
  }

  /** Reads everything that a test can, and then overwrites what it has read. */
  look(): void {
    const { sim } = this;
    for (const name of ['n1', 'n2', 'n3', 'n4']) {
      const each = sim.node(name);
      scribbleOn([each.status(), each.inspect()]);
      ignoringRefusals(() => {
        scribbleOn([each.view(), each.stored(), each.stored('k1'), each.replicasOf('k1')]);
      });
    }
    scribbleOn([sim.idleSteps, sim.record().plan, sim.events.slice(-20), sim.replicasOf('k1')]);
  }

  private wait(kind: string, within: number): void {
    const { sim, operations } = this;
    if (kind === 'runFor') sim.runFor(within);
    else if (kind === 'settle') sim.settle({ within });
    else if (kind === 'result') sim.result(operations.at(-1)!, { within });
    else sim.runUntil(() => sim.node('n1').stored('k1'), { within });
  }
}

function ignoringRefusals(work: () => void): void {
  try {
    work();
  } catch (error) {
    if (!(error instanceof InputError || error instanceof WaitError)) throw error;
  }
}

function scribbleOn(value: unknown): void {
  if (typeof value !== 'object' || value === null) return;
  for (const [name, field] of Object.entries(value)) {
    scribbleOn(field);
    Reflect.set(value, name, 0);
  }
}
