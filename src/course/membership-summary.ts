/** Collapses the joins and removals in a dbg.log into one line per logging node. */

import { type Address, nodeName, parseLoggedAddress } from '../host/base/address';
import type { LogEntry } from './dbg-log';

/**
 * Maximum number of logging nodes to track. The same limit applies to the members listed for each
 * node.
 */
const NODES_MAX = 1000;
const CHANGE = /^Node ([0-9.]{1,15}:-?[0-9]{1,5}) (joined|removed) at time [0-9]{1,15}$/;

interface Changes {
  count: number;
  first: number;
  last: number;
  /**
   * The members that joined or were removed. Holds at most `NODES_MAX`, whereas `count` includes
   * every line.
   */
  readonly members: Set<Address>;
}

interface Observed {
  readonly joined: Changes;
  readonly removed: Changes;
}

/** The summary line of one node. */
export interface MembershipSummaryLine {
  readonly node: Address;
  readonly text: string;
}

/**
 * Summarizes the joins and removals that each node logged. Uses bounded memory, however long the
 * log is.
 */
export class MembershipSummary {
  /** Number of entries omitted because the node limit was reached. */
  omitted = 0;
  private readonly nodes = new Map<Address, Observed>();

  /**
   * Adds a join or removal entry to the summary and returns true. Returns false for any other
   * entry.
   */
  add({ address, time, text }: LogEntry): boolean {
    const [, named, kind] = CHANGE.exec(text) ?? [];
    if (named === undefined) return false;
    const member = parseLoggedAddress(named);
    const node = parseLoggedAddress(address);
    if (member === undefined || node === undefined) return false;
    let observed = this.nodes.get(node);
    if (observed === undefined) {
      if (this.nodes.size === NODES_MAX) {
        this.omitted++;
        return true;
      }
      observed = { joined: noChanges(), removed: noChanges() };
      this.nodes.set(node, observed);
    }
    const changes = kind === 'joined' ? observed.joined : observed.removed;
    changes.count++;
    changes.first = Math.min(changes.first, time);
    changes.last = Math.max(changes.last, time);
    if (changes.members.size < NODES_MAX) changes.members.add(member);
    return true;
  }

  /** Returns the summary lines, sorted by node. */
  lines(): MembershipSummaryLine[] {
    const nodes = [...this.nodes].sort(([a], [b]) => a - b);
    const parts = nodes.map(([node, { joined, removed }]) => {
      return { node, joins: textOf('joined', joined), removals: textOf('removed', removed) };
    });
    const width = parts.reduce((widest, { joins }) => Math.max(widest, joins.length), 0);
    return parts.map(({ node, joins, removals }) => {
      const isAlone = removals === '' || width === 0;
      return { node, text: isAlone ? joins + removals : `${joins.padEnd(width)}  ${removals}` };
    });
  }
}

function noChanges(): Changes {
  return { count: 0, first: Infinity, last: 0, members: new Set() };
}

function textOf(what: string, { count, first, last, members }: Changes): string {
  if (count === 0) return '';
  const ticks = first === last ? first : `${first}..${last}`;
  return `${what} ${count}: ${namesOf(members)} at ${ticks}`;
}

/** Maximum width of a node list, so that a line with two lists fits in 80 columns. */
const LIST_WIDTH = 11;

/** Formats nodes as `n1..n4, n6`, with a suffix such as ` +3` for those that do not fit. */
function namesOf(members: ReadonlySet<Address>): string {
  const sorted = [...members].sort((a, b) => a - b);
  let shown = `${nodeName(sorted[0]!)} +${sorted.length - 1}`;
  let list = '';
  for (let i = 0; i < sorted.length && list.length <= LIST_WIDTH;) {
    let end = i + 1;
    while (sorted[end] === sorted[end - 1]! + 1) end++;
    const from = nodeName(sorted[i]!);
    const to = nodeName(sorted[end - 1]!);
    list += `${list === '' ? '' : ', '}${from === to ? from : `${from}..${to}`}`;
    const fitting = end === sorted.length ? list : `${list} +${sorted.length - end}`;
    if (fitting.length <= LIST_WIDTH) shown = fitting;
    i = end;
  }
  return shown;
}
