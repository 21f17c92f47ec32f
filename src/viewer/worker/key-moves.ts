/** Explains why a node stored a copy of a key, or dropped the key. */

import { joinWithAnd } from '../../common/join-with-and';
import { storesKey } from '../../analysis/state/replica-effects';
import { formatTime } from '../../common/time-format';
import type { History } from '../../history/history';
import type { RunRecord } from '../../history/run';
import { type Address, nodeName } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import { ClusterState } from '../data/cluster-state';
import { buildColumns, type EventColumns } from '../data/event-columns';
import { RingViews } from '../data/ring-views';
import { plainWords } from './plain-words';

const RING_CHANGES = ['joined', 'returned', 'removed', 'left', 'ringChanged'];
/** How many of a node's ring changes are searched for the one that moved a key. */
const CHANGES_MAX = 30;

export class KeyMoves {
  private readonly columns: EventColumns;
  private readonly state: ClusterState;
  private readonly rings: RingViews;

  constructor(
    private readonly history: History,
    private readonly run: RunRecord,
  ) {
    const { cluster } = run.scenario;
    this.columns = buildColumns(history);
    this.state = new ClusterState(this.columns, cluster.nodes, cluster.recorded?.all);
    this.rings = new RingViews(cluster, this.state);
  }

  /**
   * Returns the reason, or an empty string if the events do not show one.
   * @param event the index of a `copied` or `handedOff` event
   */
  explain(event: number): string {
    const { node, key } = this.columns;
    const subject = node[event]!;
    if (this.kindOf(event) === 'handedOff')
      return this.findRingChange(event, subject, subject, key[event]!) ?? '';
    const copy = this.messageBehind(event);
    if (this.typeOf(copy) !== 'copy') return '';
    const from = nodeName(node[copy]!);
    const to = nodeName(subject);
    if (this.kindOf(copy - 1) === 'repairing')
      return `A read through ${from} found that ${to} lacked the newest version (read repair).`;
    const request = this.messageBehind(copy);
    const trigger = this.typeOf(request) === 'want' ? this.messageBehind(request) : request;
    const type = this.typeOf(trigger);
    const origin = type === 'offer' ? this.typeOf(this.messageBehind(trigger)) : type;
    if (origin.startsWith('sync'))
      return `${from} and ${to} compared their keys, and ${to} lacked this version (anti-entropy).`;
    if (origin.startsWith('stream'))
      return `${to} is fetching the token ranges that it must store from their replicas (streaming).`;
    if (trigger === request) {
      const hints = this.history.where({ kind: 'hinted', node: from, home: to });
      const isHint = hints.some((hint) => hint.id <= copy && key[hint.id - 1] === key[event]);
      return isHint ? `${to} had missed a write, which ${from} kept for it (hinted handoff).` : '';
    }
    if (type !== 'offer') return '';
    const change = this.findRingChange(trigger, node[copy]!, subject, key[event]!);
    return change ?? `${from} offered the key to its replicas, and ${to} lacked this version.`;
  }

  /**
   * Describes the latest change of an observer's ring that gave a key to a node or took it away.
   * Returns undefined if the observer has stored the key since then, which is the nearer cause.
   */
  private findRingChange(
    before: number,
    observer: Address,
    subject: Address,
    key: number,
  ): string | undefined {
    const { columns } = this;
    const isReplica = this.replicasAt(before, observer, key).includes(subject);
    for (let i = before - 1, changes = 0; i >= 0 && changes < CHANGES_MAX; i--) {
      if (columns.node[i] !== observer) continue;
      const kind = this.kindOf(i);
      if (kind === 'started' || (columns.key[i] === key && this.isStore(i))) break;
      if (!RING_CHANGES.includes(kind)) continue;
      changes++;
      const old = this.replicasAt(i, observer, key);
      if (old.includes(subject) !== isReplica) {
        const now = this.replicasAt(i + 1, observer, key);
        const [was, is] = [old, now].map((nodes) => joinWithAnd(nodes.map(nodeName)));
        const role = isReplica ? 'is now' : 'is no longer';
        const rank = now.length === 1 ? 'the first node' : `among the first ${now.length} nodes`;
        const rule = this.run.scenario.cluster.zones
          ? 'a replica'
          : `${rank} clockwise from the key`;
        return `${this.describe(i)}. In ${nodeName(observer)}'s ring, ${nodeName(subject)} ${role} ${rule}, so the key moves from ${was!} to ${is!}.`;
      }
      if (isReplica && kind === 'returned' && columns.peer[i] === subject)
        return `${this.describe(i)}. A replica may lose its data when it restarts, so it is offered its keys again.`;
    }
    return undefined;
  }

  private replicasAt(index: number, observer: Address, key: number): Address[] {
    this.state.goTo(index);
    const count = this.run.scenario.cluster.store!.replicas;
    const owners = this.rings.ringOf(observer).preferenceList(this.columns.keys[key]!, count);
    return owners.map(({ address }) => address);
  }

  private describe(index: number): string {
    const event = this.history.at(index)!;
    return `At ${formatTime(event.time, this.run.scenario.tickMicros)}, ${plainWords(event, this.run)}`;
  }

  private isStore(index: number): boolean {
    let isStored = false;
    const on = (event: EventView) => (isStored = storesKey(event));
    this.history.replayInto({ kinds: ['served', 'copied'], on }, index, index + 1);
    return isStored;
  }

  /** Returns the `sent` event of the message whose handling led to an event, or -1. */
  private messageBehind(index: number): number {
    const { cause } = this.columns;
    let step = cause[index] ?? -1;
    while (this.kindOf(step) === 'stored') step = cause[step]!;
    return this.kindOf(step) === 'delivered' ? cause[step]! : -1;
  }

  private kindOf(index: number): string {
    return this.columns.kinds[this.columns.kind[index] ?? -1] ?? '';
  }

  private typeOf(message: number): string {
    return this.columns.types[this.columns.subtype[message] ?? -1] ?? '';
  }
}
