/** Obtains a node's internal state at any point of a run by rerunning the simulation up to it. */

import type { Application } from '../../application/application';
import type { Address } from '../../host/base/address';
import type { EventSink } from '../../host/base/events';
import { ReactorError } from '../../simulation/execution-context';

export class NodeInspector {
  private application: Application | undefined;
  private crashed: Application | undefined;
  /** The position in the run, as a number of events, that the previous query asked for. */
  private eventCount = 0;
  /** The latest reactor of each host that has started. */
  readonly reactors = new Map<Address, { inspect(): unknown }>();

  /** @param restart creates the simulation at its first tick */
  constructor(private readonly restart: (sinks: readonly EventSink[]) => Application) {}

  /**
   * Runs the simulation until it has logged at least `eventCount` events, and returns a node's
   * internal state. Returns undefined if the node is down.
   */
  at(eventCount: number, node: Address): unknown {
    return this.runTo(eventCount).inspect(node);
  }

  /** Like `at`, but returns the records of each running node of a transparent store. */
  recordsAt(eventCount: number): [Address, ReadonlyMap<string, string | undefined>][] {
    const nodes = this.runTo(eventCount).upNodes();
    return nodes.map((node) => {
      try {
        return [node, this.application!.observer!.storeAt(node)?.records() ?? new Map()];
      } catch {
        // The run has ended with this exception, which the page shows as its failure.
        return [node, new Map()];
      }
    });
  }

  runTo(eventCount: number): Application['kernel'] {
    // A simulation cannot run backward, so restart it to reach an earlier event.
    if (this.application === undefined || eventCount < this.eventCount) {
      this.reactors.clear();
      this.application = this.restart([
        {
          kinds: [],
          on: () => undefined,
          afterHandler: (_, host, reactor) => this.reactors.set(host, reactor),
        },
      ]);
    }
    this.eventCount = eventCount;
    const { kernel } = this.application;
    try {
      if (eventCount > kernel.log.count && this.application !== this.crashed)
        this.application.advance(eventCount - kernel.log.count);
    } catch (error) {
      // The run ends with this exception, so the state stays as the handler left it.
      if (!(error instanceof ReactorError)) throw error;
      this.crashed = this.application;
    }
    return kernel;
  }
}
