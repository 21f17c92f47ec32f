/**
 * Enforces the assumptions of plug-ins. The faults of generated, shrunk and replayed scenarios all
 * pass through here.
 */

import { type Address, isClient } from '../../host/base/address';
import type { ProposedFault } from '../../plugins/running/plugin-api';
import { type NodeFault, nodeFault } from '../../plugins/running/property-monitor';
import type { InjectorContext } from './injector-context';

export class AssumptionGuard {
  /** Whether an assumption has ruled out any part of the step that is being executed. */
  wasRuledOut = false;

  constructor(private readonly assumptions: InjectorContext['assumptions']) {}

  beginStep(): void {
    this.wasRuledOut = false;
  }

  allows(fault: ProposedFault): boolean {
    const isAllowed = this.assumptions?.allows(fault) !== false;
    this.wasRuledOut ||= !isAllowed;
    return isAllowed;
  }

  /**
   * Returns the nodes on which the assumptions allow a fault. It is injected on each of them before
   * the next is considered, because two failures can break an assumption that neither breaks alone.
   */
  allowed(kind: NodeFault['kind'], nodes: Address[], inject?: (node: Address) => void) {
    return nodes.filter((node) => {
      if (!isClient(node) && !this.allows(nodeFault(kind, node))) return false;
      inject?.(node);
      return true;
    });
  }
}
