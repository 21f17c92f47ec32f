/** Lists the writes of a run that changes the ring. */

import { serves } from '../../../scenario/model/cluster-plugins';
import type { Scenario } from '../../../scenario/model/scenario';
import type { OperationStep } from '../../../scenario/sections/workload';
import type { Stream } from '../../../simulation/random';
import { oneOf, someOf } from '../random-choice';

/** Even the fewest keys give each node some. More keys find a bug that depends on the size of a batch. */
const KEY_COUNTS = [16, 48, 128];

type Write = 'put' | 'delete';

/** Each method returns the tick by which its writes have ended. */
export class Writer {
  readonly operations: OperationStep[] = [];
  endTick = 0;
  private readonly keys: readonly string[];

  constructor(
    private readonly draw: Stream,
    private readonly scenario: Scenario,
    private readonly via?: Pick<OperationStep, 'coordinator'>,
  ) {
    // Other names give other positions on the ring.
    const first = draw.below(1000);
    this.keys = Array.from({ length: oneOf(draw, KEY_COUNTS) }, (_, i) => `k${first + i}`);
  }

  writeAll(at: number, operation: Write = 'put'): number {
    return this.write(this.keys, at, () => operation);
  }

  rewriteSome(at: number): number {
    const { draw, keys } = this;
    const mayDelete = serves(this.scenario.cluster, 'delete');
    const next = () => (mayDelete && draw.below(4) === 0 ? 'delete' : 'put');
    return this.write(someOf(draw, keys, keys.length / 2), at, next);
  }

  private write(keys: readonly string[], first: number, next: () => Write): number {
    const { operations } = this;
    const { cluster, disk } = this.scenario;
    // Writes must not queue up at a disk.
    const gapTicks = Math.max(1, 2 * (disk.latencyTicks + (disk.fsyncTicks ?? 0)));
    for (const [i, key] of keys.entries()) {
      const number = operations.length + 1;
      const step = { id: `write ${number}`, at: first + i * gapTicks, key, ...this.via };
      const operation = next();
      operations.push({ ...step, operation, value: operation === 'put' ? `v${number}` : '' });
    }
    return (this.endTick = first + keys.length * gapTicks + cluster.store!.operationTimeoutTicks);
  }
}
