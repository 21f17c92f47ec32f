/** Finds the events that the viewer puts into words, and those to which playback can jump. */

import { bisectLeft } from 'd3-array';
import { isClient } from '../../host/base/address';
import type { EventColumns } from './event-columns';

export const MILESTONES = ['fault', 'suspicion', 'removal', 'copy', 'operation'] as const;
export type Milestone = (typeof MILESTONES)[number];
type Category = Milestone | 'major' | 'minor';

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
const OPERATION_ENDS = ['answered', 'completed'];
/** With more operations than this, they are a background load, and each is minor news. */
const OPERATIONS_MAX = 100;

export class NotableEvents {
  /** Event indexes in ascending order. */
  private readonly lists = Object.fromEntries(
    [...MILESTONES, 'major', 'minor'].map((name) => [name, [] as number[]]),
  ) as Record<Category, number[]>;

  /** @param later the nodes that only a step of the scenario starts */
  constructor(
    private readonly columns: EventColumns,
    later: readonly number[] = [],
  ) {
    const { kind, kinds, node, peer, subtype } = columns;
    const categories = kinds.map((name) =>
      OPERATION_ENDS.includes(name) ? 'operation' : CATEGORIES[name],
    );
    const awaitsStep = new Set(later);
    for (let i = 0; i < kind.length; i++) {
      let category = categories[kind[i]!];
      if (category === undefined || (category === 'operation' && subtype[i] === 0)) continue;
      // A node also adds itself to its view, which is no news.
      if (peer[i] !== 0 && peer[i] === node[i] && category === 'minor') continue;
      if (kinds[kind[i]!] === 'started' && !isClient(node[i]!)) {
        if (awaitsStep.has(node[i]!)) category = 'fault';
        awaitsStep.add(node[i]!);
      }
      this.lists[category].push(i);
    }
  }

  /**
   * Returns the next event of a kind, at or after an index. Of several that one handler has caused, it
   * returns the last, because a node has no state in between.
   */
  next(milestone: Milestone, index: number): number | undefined {
    const list = this.lists[milestone];
    const causeOf = (place: number) => this.columns.cause[list[place] ?? -1] ?? -1;
    let place = bisectLeft(list, index);
    while (causeOf(place) >= 0 && causeOf(place + 1) === causeOf(place)) place++;
    return list[place];
  }

  /**
   * Returns the latest notable event before an index.
   * @param since minor events do not displace a major one that happened after this tick
   */
  latest(index: number, since: number): number | undefined {
    const lastOf = (names: readonly Category[]) =>
      Math.max(
        ...names.map((name) => this.lists[name][bisectLeft(this.lists[name], index) - 1] ?? -1),
      );
    const isLoad = this.lists.operation.length > OPERATIONS_MAX;
    const major = lastOf([
      'major',
      ...MILESTONES.filter((name) => name !== 'operation' || !isLoad),
    ]);
    if (major >= 0 && this.columns.at[major]! > since) return major;
    const any = Math.max(major, lastOf(['minor', 'operation']));
    return any < 0 ? undefined : any;
  }
}
