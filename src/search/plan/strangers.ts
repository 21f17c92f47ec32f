/**
 * SWIM sends each update only a few times. Without push-pull, two nodes that miss every update about
 * each other therefore never meet, unless one of them is an introducer. That is no bug, and a search
 * must not require such a run to converge.
 */

import { Views } from '../../analysis/state/views';
import { parameterOf } from '../../membership/core/parameters';
import type { Scenario } from '../../scenario/model/scenario';

export class Strangers extends Views {
  private constructor(private readonly introducers: readonly number[]) {
    super();
  }

  /** Returns undefined if the protocol promises that all live nodes meet. */
  static of({ cluster: { membership } }: Scenario): Strangers | undefined {
    const lacksPushPull = parameterOf(membership, 'pushPullIntervalTicks') === 0;
    return lacksPushPull ? new Strangers(membership.introducers) : undefined;
  }

  /** Whether two live nodes have joined, but neither has heard of the other since it started. */
  get exist(): boolean {
    const hasHeardOf = (node: number, other: number) => {
      const { view, removed } = this.boots.get(node)!;
      return view.has(other) || removed.has(other);
    };
    const joined = this.up().filter(
      (node) =>
        !this.introducers.includes(node) && this.introducers.some((each) => hasHeardOf(node, each)),
    );
    return joined.some((a) => joined.some((b) => !hasHeardOf(a, b) && !hasHeardOf(b, a)));
  }
}
