/** Evaluates the `by` option, which selects the observing nodes of a membership matcher. */

import { type Address, nodeName } from '../host/base/address';
import { addressOf, formatRunTime, names, type ObservedRun } from './observation';

/** The observers to check: `all` eligible nodes, `any` one of them, or one or more node names. */
export type By = string | readonly string[];

export interface ObserverResult {
  readonly pass: boolean;
  /** Whether it does not pass, but could in a longer run. */
  readonly isUndecided: boolean;
  /** Describes the selected nodes in the failure message, for example `every node` or `n1, n2`. */
  readonly who: string;
  /**
   * Describes the selected nodes in a negated failure message, for example `not every node` or `no
   * node`.
   */
  readonly whoNegated: string;
}

/**
 * Tests a condition on the observing nodes that `by` selects.
 * @param all the eligible observers
 * @param predicate the condition to test on each observer
 * @param hasTimeLeft whether the run ended before an observer's deadline
 */
export function checkObservers(
  by: By,
  run: ObservedRun,
  all: Iterable<Address>,
  predicate: (node: Address) => boolean,
  hasTimeLeft: (node: Address) => boolean,
): ObserverResult {
  const nodes = [...all];
  const mayPass = (node: Address) => predicate(node) || (nodes.includes(node) && hasTimeLeft(node));
  const result = select(by, run, nodes, predicate);
  return { ...result, isUndecided: !result.pass && select(by, run, nodes, mayPass).pass };
}

function select(by: By, run: ObservedRun, nodes: Address[], predicate: (node: Address) => boolean) {
  // `all` requires at least one eligible node, so that the assertion cannot pass vacuously.
  if (by === 'all') {
    const pass = nodes.length > 0 && nodes.every(predicate);
    return { pass, who: 'every node', whoNegated: 'not every node' };
  }
  if (by === 'any') return { pass: nodes.some(predicate), who: 'a node', whoNegated: 'no node' };
  if (typeof by !== 'string' && !Array.isArray(by)) {
    throw new TypeError(`by must be "all", "any" or node names, but got ${JSON.stringify(by)}`);
  }
  const named = (typeof by === 'string' ? [by] : by).map((name) => addressOf(name, run));
  if (named.length === 0)
    throw new TypeError('by must be "all", "any" or node names, but got an empty array');
  const who = names(named);
  const whoNegated = named.length === 1 ? `${who} not` : `not all of ${who}`;
  return { pass: named.every(predicate), who, whoNegated };
}

/** Formats up to five nodes with their times: `n1 (tick 171), n2 (tick 172)`. */
export function formatNodeTimes(
  ticks: Iterable<readonly [Address, number]>,
  run: ObservedRun,
): string {
  const all = [...ticks].sort(([a], [b]) => a - b);
  const first = all
    .slice(0, 5)
    .map(([node, tick]) => `${nodeName(node)} (${formatRunTime(tick, run)})`);
  const more = all.length > 5 ? ` and ${all.length - 5} more` : '';
  return `${first.join(', ')}${more}`;
}
