/** Finds the events that a failed assertion is about, by watching its queries. */

import type { Run } from '../../application/run';
import type { SimulationEvent } from '../../history/event';
import { type ClientOperation, endEventOf } from '../../history/operation';
import { EVIDENCE_MAX } from '../../history/verdict';

type Item = SimulationEvent | ClientOperation;
type Method = (...args: unknown[]) => unknown;

const QUERIES: readonly unknown[] = ['where', 'filter', 'slice', 'find', 'findLast', 'at'];
const LOOPS: readonly unknown[] = ['some', 'every', 'forEach'];

/**
 * Returns a function that gives the IDs of the first events of the last query, or of the event at
 * which a later loop stopped. An operation stands for the event that ended it.
 */
export function watchSelection(run: Run): () => number[] {
  const { events, operations } = run;
  let selected: readonly Item[] = [];
  function* iterate(list: readonly Item[]) {
    const before = selected;
    for (const item of list) {
      selected = [item];
      yield item;
    }
    selected = before;
  }
  const get = (list: readonly Item[], name: PropertyKey): unknown => {
    const method = Reflect.get(list, name) as Method;
    // A matcher may examine the result of an earlier query.
    if (name === 'length' && list !== events && list !== operations) selected = list;
    if (name === Symbol.iterator) return () => iterate(list);
    if (LOOPS.includes(name))
      return (visit: Method) => {
        const before = selected;
        const result = method.call(list, (item: Item, ...rest: unknown[]) => {
          selected = [item];
          return visit(item, ...rest);
        });
        if (result !== (name === 'some')) selected = before;
        return result;
      };
    if (!QUERIES.includes(name)) return method;
    return (...args: unknown[]) => {
      const found = method.apply(list, args) as Item | Item[] | undefined;
      selected = [found ?? []].flat();
      return Array.isArray(found) ? watch(found) : found;
    };
  };
  const watch = (list: readonly Item[]) => new Proxy(list, { get });
  Object.assign(run, { events: watch(events), operations: watch(operations) });
  return () =>
    selected
      .slice(0, EVIDENCE_MAX)
      .flatMap((item) => ('kind' in item ? item.id : (endEventOf(item, events) ?? [])));
}
