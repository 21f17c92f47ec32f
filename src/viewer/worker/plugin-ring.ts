/** Asks a plug-in where its nodes are on its ring. */

import { isClient } from '../../host/base/address';
import { pluginsIn } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import type { NodeInspector } from './node-inspector';
import type { PlacedNode } from './protocol';

/** Returns the nodes that have started by position, or undefined if no plug-in has a ring. */
export function pluginRingAt(
  { cluster }: Scenario,
  inspector: NodeInspector,
  events: number,
): PlacedNode[] | undefined {
  const { kind, ringPlace } = pluginsIn(cluster).findLast((each) => each.ringPlace) ?? {};
  if (ringPlace === undefined) return undefined;
  const kernel = inspector.runTo(events);
  const placed = [...inspector.reactors].flatMap(([node, reactor]) => {
    if (isClient(node)) return [];
    const { store, members } = reactor.inspect() as Record<string, unknown>;
    const state = kind === 'store' ? store : members;
    if (state === undefined) return [];
    const { position, successors = [], pointers = [] } = ringPlace(state);
    if (!(position >= 0 && position <= 1))
      throw new RangeError(`ringPlace must return a position from 0 to 1, not ${position}`);
    if (![...successors, ...pointers].every(Number.isInteger))
      throw new TypeError('the successors and pointers of ringPlace must be addresses, such as 3');
    const ifUp = (list: readonly number[]) => (kernel.isUp(node) ? [...list] : []);
    return { node, position, successors: ifUp(successors), pointers: ifUp(pointers) };
  });
  return placed.sort((a, b) => a.position - b.position);
}
