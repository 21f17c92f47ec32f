/** Finds the events that the viewer puts into words, and those to which playback can jump. */

import { bisectLeft } from 'd3-array';
import { isClient } from '../../host/base/address';
import type { EventColumns } from './event-columns';

export const MILESTONES = ['fault', 'suspicion', 'removal', 'copy', 'operation'] as const;
export type Milestone = (typeof MILESTONES)[number];
type Category = Milestone | 'begun' | 'major' | 'minor';

const CATEGORIES: Readonly<Record<string, Category>> = {
  crashed: 'fault',
  clientCrashed: 'fault',
  stopped: 'fault',
  paused: 'fault',
  resumed: 'fault',
  changed: 'fault',
  appInterrupted: 'fault',
  suspected: 'suspicion',
  removed: 'removal',
  left: 'removal',
  copied: 'copy',
  answered: 'operation',
  completed: 'operation',
  asked: 'begun',
  invoked: 'begun',
  aliveAgain: 'major',
  returned: 'major',
  handedOff: 'major',
  ringChanged: 'major',
  moveRefused: 'major',
  started: 'minor',
  joined: 'minor',
  hinted: 'minor',
  storeEvent: 'minor',
};
/** With more operations than this, they are a background load, and each is minor news. */
const OPERATIONS_MAX = 100;

export class NotableEvents {
  /** Event indexes in ascending order. */
  private readonly lists = Object.fromEntries(
    [...MILESTONES, 'begun', 'major', 'minor'].map((name) => [name, [] as number[]]),
  ) as Record<Category, number[]>;
  private readonly all: number[] = [];

  /** @param later the nodes that only a step of the scenario starts */
  constructor(
    private readonly columns: EventColumns,
    later: readonly number[] = [],
  ) {
    const { kind, kinds, node, peer, subtype, end } = columns;
    const categories = kinds.map((name) => CATEGORIES[name]);
    const awaitsStep = new Set(later);
    for (let i = 0; i < kind.length; i++) {
      let category = categories[kind[i]!];
      if (category === undefined || (category === 'operation' && subtype[i] === 0)) continue;
      if (category === 'begun' && end[i]! <= i) continue;
      // A node also adds itself to its view, which is no news.
      if (peer[i] !== 0 && peer[i] === node[i] && category === 'minor') continue;
      if (kinds[kind[i]!] === 'started' && !isClient(node[i]!)) {
        if (awaitsStep.has(node[i]!)) category = 'fault';
        awaitsStep.add(node[i]!);
      }
      this.lists[category].push(i);
      this.all.push(i);
    }
  }

  /** Returns the next event of a kind, at or after an index. */
  next(milestone: Milestone, index: number): number | undefined {
    return this.find(this.lists[milestone], index, 1);
  }

  /** Returns the next notable event at or after an index, or the last one before it. */
  step(index: number, by: 1 | -1): number | undefined {
    return this.find(this.all, index, by);
  }

  /**
   * Returns the event before an index that the caption is about: the start of an operation that is
   * in flight, or else the latest one.
   * @param since minor events do not displace a major one that happened after this tick
   * @param isSelected whether the event just before the index is selected, and so comes first
   */
  latest(index: number, since: number, isSelected: boolean): number | undefined {
    const { lists, columns } = this;
    const lastOf = (list: readonly number[]) => list[bisectLeft(list, index) - 1];
    const any = lastOf(this.all);
    if (isSelected && any === index - 1) return any;
    const isLoad = lists.operation.length > OPERATIONS_MAX;
    const isInFlight = (start: number) => start < index && columns.end[start]! >= index;
    const operation = isLoad ? undefined : lists.begun.findLast(isInFlight);
    if (operation !== undefined) return operation;
    const names = MILESTONES.filter((name) => name !== 'operation' || !isLoad);
    const major = Math.max(
      ...[...names, 'major' as const].map((name) => lastOf(lists[name]) ?? -1),
    );
    return major >= 0 && columns.at[major]! > since ? major : any;
  }

  /** Of several events that one handler has caused, finds the last: a node has no state in between. */
  private find(list: readonly number[], index: number, by: 1 | -1): number | undefined {
    const causeOf = (place: number) => this.columns.cause[list[place] ?? -1] ?? -1;
    let place = bisectLeft(list, index) - Number(by < 0);
    while (causeOf(place) >= 0 && causeOf(place + 1) === causeOf(place)) place += by;
    return list[place];
  }
}
