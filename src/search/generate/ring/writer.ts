/** Lists the writes of a run that changes the ring. */

import { serves } from '../../../scenario/model/cluster-plugins';
import type { Scenario } from '../../../scenario/model/scenario';
import type { OperationStep } from '../../../scenario/sections/workload';
import type { Stream } from '../../../simulation/random';
import { oneOf, someOf } from '../random-choice';

/** Even the fewest keys give each node some. More keys find a bug that depends on the size of a batch. */
const KEY_COUNTS = [16, 48, 128];

/** Each method returns the tick by which its writes have ended. */
export class Writer {
  readonly operations: OperationStep[] = [];
  endTick = 0;
  private readonly keys: readonly string[];

  constructor(
    private readonly draw: Stream,
    private readonly scenario: Scenario,
  ) {
    // Other names give other positions on the ring.
    const first = draw.below(1000);
    this.keys = Array.from({ length: oneOf(draw, KEY_COUNTS) }, (_, i) => `k${first + i}`);
  }

  writeAll(at: number): number {
    return this.write(this.keys, at, false);
  }

  rewriteSome(at: number): number {
    return this.write(
      someOf(this.draw, this.keys, this.keys.length / 2),
      at,
      serves(this.scenario.cluster, 'delete'),
    );
  }

  private write(keys: readonly string[], first: number, mayDelete: boolean): number {
    const { operations, draw } = this;
    const { cluster, disk } = this.scenario;
    // Writes must not queue up at a disk.
    const gapTicks = Math.max(1, 2 * (disk.latencyTicks + (disk.fsyncTicks ?? 0)));
    for (const [i, key] of keys.entries()) {
      const number = operations.length + 1;
      const step = { id: `write ${number}`, at: first + i * gapTicks, key };
      if (mayDelete && draw.below(4) === 0)
        operations.push({ ...step, operation: 'delete', value: '' });
      else operations.push({ ...step, operation: 'put', value: `v${number}` });
    }
    return (this.endTick = first + keys.length * gapTicks + cluster.store!.operationTimeoutTicks);
  }
}
