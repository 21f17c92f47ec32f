/** Obtains a node's internal state at any point of a run by rerunning the simulation up to it. */

import { Application } from '../experiment/application';
import type { Address } from '../node/address';
import type { ShownRun } from './shown-run';

export class NodeStates {
  private application: Application;
  /** The event count of the previous query. */
  private place = 0;

  constructor(private readonly run: ShownRun) {
    this.application = this.begun();
  }

  /**
   * Returns a node's state after the given number of events and their immediate effects, or
   * undefined if the node is down.
   */
  at(place: number, node: Address): unknown {
    // A simulation cannot run backward, so restart it.
    if (place < this.place) this.application = this.begun();
    this.place = place;
    const { simulation } = this.application;
    if (place > simulation.log.count) this.application.advance(place - simulation.log.count);
    return simulation.inspect(node);
  }

  private begun(): Application {
    return new Application(this.run.scenario, this.run.seed);
  }
}
