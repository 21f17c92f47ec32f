/** Explains why a node stored a copy of a key, or dropped the key. */

import { bisectLeft } from 'd3-array';
import { storesKey } from '../../../analysis/state/replica-effects';
import type { EventOf } from '../../../history/event';
import type { History } from '../../../history/history';
import { nodeName, parseAddress } from '../../../host/base/address';
import type { EventView } from '../../../host/base/events';
import type { Claim, Happening } from './claim';
import { happeningOf } from './happening';
import type { RingHistory } from './ring-history';

const RING_CHANGES = ['joined', 'returned', 'removed', 'left', 'ringChanged'];
/** How many of a node's ring changes are searched for the one that moved a key. */
const CHANGES_MAX = 30;

export class KeyMoves {
  constructor(
    private readonly history: History,
    private readonly rings: RingHistory,
  ) {}

  /** Returns nothing if the events do not show a reason. */
  explain({ kind, id, node: to, key }: EventOf<'copied' | 'handedOff'>): Claim[] {
    if (kind === 'handedOff') return this.findRingChange(id - 1, to, to, key) ?? [];
    const copy = this.messageBehind(id - 1);
    if (this.typeOf(copy) !== 'copy') return [];
    const from = nodeName(this.rings.columns.node[copy]!);
    const repaired = (by: Claim<'repaired'>['by']): Claim[] => [{ kind: 'repaired', by, from, to }];
    if (this.kindOf(copy - 1) === 'repairing') return repaired('read');
    const request = this.messageBehind(copy);
    const trigger = this.typeOf(request) === 'want' ? this.messageBehind(request) : request;
    const type = this.typeOf(trigger);
    const origin = type === 'offer' ? this.typeOf(this.messageBehind(trigger)) : type;
    if (origin.startsWith('sync')) return repaired('sync');
    if (origin.startsWith('stream')) return repaired('stream');
    if (trigger === request) {
      const hints = this.history.where({ kind: 'hinted', node: from, home: to, key });
      return hints.some((hint) => hint.id <= copy) ? repaired('hint') : [];
    }
    if (type !== 'offer') return [];
    return this.findRingChange(trigger, from, to, key) ?? repaired('offer');
  }

  /**
   * Finds the latest change of an observer's ring that gave a key to a node or took it away.
   * Returns undefined if the observer has stored the key since then, which is the nearer cause.
   */
  private findRingChange(
    before: number,
    observer: string,
    node: string,
    key: string,
  ): Claim[] | undefined {
    const { rings } = this;
    const { columns } = rings;
    const address = parseAddress(observer);
    const keyIndex = columns.keys.indexOf(key);
    const to = rings.replicasAt(before, observer, key);
    const isReplica = to.includes(node);
    for (let i = before - 1, changes = 0; i >= 0 && changes < CHANGES_MAX; i--) {
      if (columns.node[i] !== address) continue;
      const kind = this.kindOf(i);
      if (kind === 'started' || (columns.key[i] === keyIndex && this.isStore(i))) break;
      if (!RING_CHANGES.includes(kind)) continue;
      changes++;
      if (rings.replicasAt(i, observer, key).includes(node) !== isReplica) {
        // The ring takes in the changes of a tick together, so no ring lies between them.
        const first = bisectLeft(columns.at, Math.floor(columns.at[i]!));
        const from = rings.replicasAt(first, observer, key);
        if (from.includes(node) === isReplica) continue;
        return [{ kind: 'moved', ...this.handlerOf(i), key, observer, node, from, to }];
      }
      if (isReplica && kind === 'returned' && nodeName(columns.peer[i]!) === node)
        return [{ kind: 'offeredAgain', event: this.history.at(i)!, members: [node] }];
    }
    return undefined;
  }

  /** Returns an event together with all like events of its handler. */
  private handlerOf(index: number): Happening {
    const { cause, kind } = this.rings.columns;
    let last = index;
    for (let i = index + 1; cause[index]! >= 0 && cause[i] === cause[index]; i++)
      if (kind[i] === kind[index]) last = i;
    return happeningOf(this.history, this.history.at(last)!);
  }

  private isStore(index: number): boolean {
    let isStored = false;
    const on = (event: EventView) => (isStored = storesKey(event));
    this.history.replayInto({ kinds: ['served', 'copied'], on }, index, index + 1);
    return isStored;
  }

  /** Returns the `sent` event of the message whose handling led to an event, or -1. */
  private messageBehind(index: number): number {
    const { cause } = this.rings.columns;
    let step = cause[index] ?? -1;
    while (this.kindOf(step) === 'stored') step = cause[step]!;
    return this.kindOf(step) === 'delivered' ? cause[step]! : -1;
  }

  private kindOf(index: number): string {
    return this.rings.columns.kinds[this.rings.columns.kind[index] ?? -1] ?? '';
  }

  private typeOf(message: number): string {
    return this.rings.columns.types[this.rings.columns.subtype[message] ?? -1] ?? '';
  }
}
