/** Drafts the table of a key: each node's record of it, its operations, and the messages that name it. */

import { toSimulationEvent } from '../../history/event';
import { requestKey } from '../../history/request-key';
import { type Address, isClient, nodeName } from '../../host/base/address';
import { type EventView, hasKind } from '../../host/base/events';
import { CustomStoreNode } from '../../plugins/running/custom-store-node';
import type { PluginHost } from '../../plugins/running/plugin-api';
import { listNames } from '../format/abridge';
import { describeAction } from '../format/describe-event';
import type { Cell } from '../model/table';
import { RepeatedReplies } from '../operations/repeated-replies';
import { cellOfKey, isSameCell, mentions } from './key-contents';
import { KeyFindings } from './key-findings';
import { type Attempt, describeAttempt, describeStart, Operations, resultOf } from './operations';
import type { Group } from './select-rows';
import { type Call, type Draft, type DraftEffect, type Sent, SubjectLog } from './subject-log';

/** A look visits every record. Beyond this many, unrelated handlers share one, so the cost stays linear. */
const RECORDS_PER_HANDLER = 250;
const NAMES_MAX = 5;
const ABSENT: Cell = { state: 'absent' };
const VIEW_SIGNS = { joined: '+', returned: '+', removed: '-', left: '-' };

/** A running node. */
interface Boot {
  store?: CustomStoreNode;
  /** Whether its start has rows. A first boot has none until the key is in use. */
  readonly isShown: boolean;
  replicas: readonly Address[];
  /** The records that the latest look visited, and the handlers that have run since. */
  records: number;
  unseen: number;
  /** The changes to its view that its store has yet to hear of, such as `+n3`. */
  readonly viewChanges: string[];
  /** The notes of each handler whose append no sync has covered. */
  readonly unsynced: Set<string[]>;
}

/** What a handler has done with the key. */
interface Deeds {
  readonly notes: string[];
  began?: Attempt | undefined;
  ended?: Attempt | undefined;
  /** A sentence, if a repeated reply has ended an operation. */
  repeat?: string | undefined;
  hasChanged?: boolean | undefined;
  hasMoved?: boolean;
}

export class KeyLog extends SubjectLog {
  private readonly key = this.focus.key!;
  private readonly isOpaque = this.cells.length === 0;
  private readonly boots = new Map<Address, Boot>();
  private readonly operations = new Operations();
  private readonly replies = new RepeatedReplies();
  private readonly findings = new KeyFindings(this.focus, this.scenario);
  /** Each node's latest record of the key, which a restart may fail to bring back. */
  private readonly held = new Map<Address, Cell>();
  /** The row of each reply to a read. Only the replies to `reverter` stay in the table. */
  private readonly readReplies = new Map<Draft, Attempt>();
  /** The operation that has last brought an earlier write back, if no new write has followed. */
  private reverter: Attempt | undefined;
  /** For each cell as JSON, the event in which a write first stored it. */
  private readonly writtenAt = new Map<string, number>();
  private deeds: Deeds = { notes: [] };
  private lastRead: string | undefined;
  private lastViewer: Address = 0;
  private isUsed = false;
  private mayExpire = false;

  override finish() {
    const findings = [...super.finish(), ...this.findings.finish()];
    const { drafts, readReplies, reverter } = this;
    const shown = new Set<number>();
    for (const [row, read] of readReplies)
      if (read === reverter) shown.add(row.event);
      else drafts.delete(row);
    // The row of the deciding reply has the result too.
    for (const row of drafts) if (row.group === 'read' && shown.has(row.event)) drafts.delete(row);
    return findings;
  }

  /** An append that waits behind a sync records no event. */
  protected spyOn(host: PluginHost): void {
    const { unsynced } = this.boots.get(host.self)!;
    const { disk } = host;
    const append: typeof disk.append = (record) => {
      unsynced.add(this.deeds.notes);
      disk.append(record);
    };
    const sync = (callback: () => unknown) => {
      const covered = [...unsynced];
      disk.sync(() => {
        for (const notes of covered) unsynced.delete(notes);
        return callback();
      });
    };
    Object.assign(host, { disk: { ...disk, append, sync } });
  }

  protected isAbout({ cause, data }: EventView<'sent'>): boolean {
    return this.isOfKey(this.operations.attemptOf(cause)) || mentions(data, this.key);
  }

  protected onEvent(event: EventView): void {
    const { kind, node, id } = event;
    const attempt = this.operations.on(event);
    this.replies.on(event);
    if (kind === 'started') {
      const blank = { replicas: [], records: 0, unseen: 0, viewChanges: [] };
      this.boots.set(node, {
        ...blank,
        isShown: event.boot > 1 || this.isUsed,
        unsynced: new Set(),
      });
      this.setCell(node, { state: 'recovering' });
    } else if (kind === 'crashed' || kind === 'stopped') {
      const unsynced = kind === 'crashed' ? this.boots.get(node)?.unsynced : undefined;
      for (const notes of unsynced ?? []) notes.push('its append was not synced before the crash');
      this.boots.delete(node);
    } else if (hasKind(event, ['joined', 'returned', 'removed', 'left']))
      this.boots.get(node)?.viewChanges.push(VIEW_SIGNS[event.kind] + nodeName(event.data.member));
    else if (kind === 'sent' && this.messages.get(id)?.isReply === false) {
      if (mentions(event.data, this.key)) this.findings.onTold(event.to, event.time);
    } else if (kind === 'storeEvent' && this.isOpaque && (event.data.key ?? this.key) === this.key)
      this.addEffect(describeAction(toSimulationEvent(event), { faults: [] }), id);
    else if (hasKind(event, ['invoked', 'served', 'completed', 'answered'])) {
      if (event.data.key === this.key) this.onOperation(event, attempt);
    }
    // A value that expires between two handlers is not the doing of the second.
    if (this.mayExpire && this.call?.event === id) this.addUnseenChange(node, this.look(node));
  }

  protected onReturn(call: Call, reactor: object | undefined): void {
    const { deeds } = this;
    const { node, trigger, effects } = call;
    const boot = this.boots.get(node);
    this.deeds = { notes: [] };
    if (boot === undefined) return;
    if (reactor instanceof CustomStoreNode) boot.store = reactor;
    if (!call.hasRun && trigger?.kind !== 'started' && effects.length === 0) return;
    const isNotice = trigger?.kind === 'timer' && trigger.data === 'ringChange';
    const viewChanges = isNotice ? boot.viewChanges.splice(0) : [];
    const cell = this.lookAfter(call, boot, isNotice);
    const held = this.held.get(node) ?? ABSENT;
    // A boot without a disk is expected to begin without the key.
    deeds.hasChanged =
      cell &&
      (call.isRecovery ? !isSameCell(cell, held) : cell.state !== 'absent' || this.holds(node));
    deeds.hasMoved = this.place(boot, viewChanges);
    const group = this.groupOf(call, deeds);
    const read = (group ?? 'read') === 'read' ? this.readRepliedTo(call, deeds) : undefined;
    if ((group ?? read) !== undefined) this.lookAround(node);
    if (cell !== undefined) this.setCell(node, cell);
    if (read !== undefined)
      this.readReplies.set(this.addCall('reply', call, { effects: [...effects] }), read);
    if (group === undefined) return;

    if (deeds.hasChanged) {
      const loss = call.isRecovery ? `without the ${held.state}` : 'dropped';
      const text = cell!.state === 'absent' ? loss : 'stored';
      effects.unshift({ text, at: 'change' });
      this.onChange(call, held, cell!);
    }
    const input = isNotice && `onMembershipChange ${listNames(viewChanges, NAMES_MAX)}`;
    const draft = this.addCall(group, call, {
      ...this.wordsOf(call, deeds, group),
      ...(input && { input }),
    });
    const attempt = deeds.began ?? deeds.ended;
    this.findings.onRow(draft, boot.store?.ringVersion().owners.length ?? 0);
    if (this.isWrite(deeds.began)) this.findings.onWrite(draft, deeds.began!);
    if (this.isCited(attempt)) this.findings.onCited(draft, deeds.began, deeds.repeat);
  }

  protected override setCell(node: Address, cell: Cell): void {
    super.setCell(node, cell);
    if (cell.state !== 'down' && cell.state !== 'recovering') this.held.set(node, cell);
  }

  protected groupOfLoss({ id }: Sent): Group {
    return this.isMain(this.operations.attemptOf(id)) ? 'step' : 'lost';
  }

  /** A row without a view of its own keeps that of the row before it. */
  protected replicasSeenBy(node: Address): readonly Address[] {
    if (this.boots.get(node)?.replicas.length) this.lastViewer = node;
    return this.boots.get(this.lastViewer)?.replicas ?? [];
  }

  private onChange({ event }: Call, before: Cell, cell: Cell): void {
    const attempt = this.operations.attemptOf(event);
    const isFirst = this.cells.filter((each) => isSameCell(each, cell)).length === 1;
    const writtenAt = (each: Cell) => this.writtenAt.get(JSON.stringify(each)) ?? 0;
    this.isUsed = true;
    if (isFirst && cell.state !== 'absent' && this.isWrite(attempt)) {
      this.findings.onNewValue(this.now);
      this.writtenAt.set(JSON.stringify(cell), event);
      this.reverter = undefined;
    } else if (writtenAt(cell) < writtenAt(before)) this.reverter = attempt ?? this.reverter;
  }

  private onOperation(
    event: EventView<'invoked' | 'served' | 'completed' | 'answered'>,
    attempt: Attempt | undefined,
  ): void {
    const { deeds, scenario } = this;
    const { id, node } = event;
    this.isUsed = true;
    if (event.kind === 'invoked') {
      deeds.began = attempt;
      this.mayExpire ||= (event.data.options?.ttlTicks ?? 0) > 0;
      this.replies.follow(event);
    } else if (event.kind === 'completed') {
      const name = attempt === deeds.began ? '' : `${describeStart(attempt!, scenario)}: `;
      deeds.ended = attempt;
      if (this.isCited(attempt) && event.data.operation === 'read' && event.data.outcome === 'ok')
        this.findings.onCitedRead(event.data.value);
      deeds.repeat ??= this.replies.describe(event);
      this.addEffect(name + resultOf(event.data), id);
    } else if (event.kind === 'served') {
      if (this.isOpaque) this.addEffect(`served ${resultOf(event.data)}`, id);
    } else if (event.data.outcome === 'unknown') {
      const group = this.focus.requests.has(requestKey(event.data)) ? 'cited' : 'remote';
      this.lookAround();
      this.add(group, { node, effects: [{ text: `gave up its ${event.data.operation}` }] });
    }
  }

  private addEffect(text: string, at: number): void {
    this.call?.effects.push({ text, at });
  }

  /** Returns undefined if the handler needs no row. */
  private groupOf(call: Call, { began, ended, hasChanged, hasMoved }: Deeds): Group | undefined {
    const { node, trigger, effects, sent } = call;
    const attempt = this.operations.attemptOf(call.event);
    const isRequest = this.inputOf(call)?.isReply === false && began === undefined;
    const isRead = attempt?.start.data.operation === 'read';
    const { isShown } = this.boots.get(node)!;
    if (trigger?.kind === 'started' && isShown) return 'fault';
    if (this.isCited(ended)) return 'cited';
    if (hasChanged) return call.isRecovery ? 'recovery' : 'change';
    if (call.isRecovery && !this.isOpaque && isShown) return 'fault';
    if (ended?.start.data.operation === 'read') {
      // A read matters if its result is news.
      const isNews = this.lastRead !== (this.lastRead = effects.at(-1)!.text);
      return isNews ? 'read' : undefined;
    }
    if (ended !== undefined) return 'operation';
    if (this.isCited(attempt) && (attempt!.isOpen || trigger?.kind !== 'timer')) {
      // The row of a reply says what the replica did with the request.
      if (isRequest && sent.length > 0 && effects.length === 0)
        return isRead ? undefined : 'message';
      return this.isMain(attempt) && (attempt!.isOpen || isRequest) ? 'step' : 'message';
    }
    if (hasMoved && (this.holds(node) || this.isNamed(node))) return 'placement';
    if (this.strayOf(call, ended) || (isRequest && (!isRead || this.isOpaque))) return 'message';
    if (effects.length > 0 && !this.isOfKey(attempt)) return 'message';
    // Such a timer can only change the node's state, which may hold the key.
    if (this.isOpaque && trigger?.kind === 'timer' && trigger.data === 'store' && !call.hasActed)
      return 'timer';
    return began === undefined || isRead ? undefined : 'remote';
  }

  private wordsOf(
    call: Call,
    { began, ended, hasChanged, notes }: Deeds,
    group: Group,
  ): Partial<Draft> {
    const { effects } = call;
    const stray = this.strayOf(call, ended);
    if (stray !== undefined)
      notes.push(`answers ${describeAttempt(stray, this.key, this.scenario)}`);
    const isReply = this.inputOf(call)?.isReply === true;
    if (began ?? (group === 'placement' || group === 'step' || this.isOpaque))
      effects.push(...describeSends(call));
    const isIdle = effects.length === 0 && !isReply && (group === 'step' || group === 'message');
    if (isIdle && call.trigger?.kind === 'timer') effects.push({ text: 'no response' });
    else if (isIdle && !this.isOpaque) effects.push({ text: 'no change' });
    if (began !== undefined) return { notes, input: describeStart(began, this.scenario) };
    // Of an operation that the failure does not cite, the result is enough.
    return ended && !this.isCited(ended) && !hasChanged && !stray
      ? { notes, input: '', sent: undefined, setter: undefined }
      : { notes };
  }

  /** Returns the other operation of a coordinator to which a reply belongs, if the coordinator may mistake it. */
  private strayOf({ node, event, trigger }: Call, ended: Attempt | undefined): Attempt | undefined {
    const attempt = this.operations.attemptOf(event);
    const waiting = ended ?? this.operations.openOn(node).find((each) => this.isMain(each));
    const isReply =
      trigger?.kind === 'delivered' &&
      attempt?.start.node === node &&
      attempt.start.cause !== event;
    if (!isReply || waiting === undefined || waiting === attempt) return undefined;
    // Replies about other keys are routine, unless one ends the operation or its ID predates a restart.
    return ended || attempt.isOrphan || this.isOfKey(attempt) ? attempt : undefined;
  }

  /** Returns the read of the key to which the handler's message is a reply. */
  private readRepliedTo(call: Call, { ended }: Deeds): Attempt | undefined {
    const attempt = this.operations.attemptOf(call.event);
    const isReply = this.inputOf(call)?.isReply === true && attempt?.start.node === call.node;
    const isRead = this.isOfKey(attempt) && !this.isWrite(attempt);
    return isReply && isRead && !this.strayOf(call, ended) ? attempt : undefined;
  }

  /** Returns the node's cell if the handler has changed it. */
  private lookAfter(call: Call, boot: Boot, isNotice: boolean): Cell | undefined {
    const { node, event, effects } = call;
    const isRelated = isNotice || effects.length > 0 || this.inputOf(call) !== undefined;
    if (++boot.unseen === 1 && boot.records <= RECORDS_PER_HANDLER) return this.look(node);
    if (isRelated || this.isOfKey(this.operations.attemptOf(event))) return this.look(node);
    if (boot.unseen * RECORDS_PER_HANDLER >= boot.records)
      this.addUnseenChange(node, this.look(node));
    return undefined;
  }

  /** Returns the node's cell, if it has changed. */
  private look(node: Address): Cell | undefined {
    const boot = this.boots.get(node);
    const pairs = this.isOpaque ? undefined : boot?.store?.pairs();
    if (boot !== undefined) Object.assign(boot, { records: pairs?.length ?? 0, unseen: 0 });
    const cell = pairs && cellOfKey(pairs, this.key);
    return cell && !isSameCell(cell, this.cells[node - 1]!) ? cell : undefined;
  }

  protected lookAround(except?: Address): void {
    for (const [node, { unseen }] of this.boots)
      if (node !== except && (unseen > 0 || this.mayExpire))
        this.addUnseenChange(node, this.look(node));
  }

  private addUnseenChange(node: Address, cell: Cell | undefined): void {
    if (cell === undefined) return;
    this.setCell(node, cell);
    this.add('change', { node, effects: [{ text: 'had changed by now' }] });
  }

  /** Returns whether the node has moved the key, or heard news of one of its replicas. */
  private place(boot: Boot, viewChanges: readonly string[]): boolean {
    const { store, replicas: before } = boot;
    // Only the ring of the host can stand in for a placement that the store does not show.
    if (this.isOpaque || !store?.isRecovered || (this.focus.plugin.ownsNode && !store.placesKeys))
      return false;
    boot.replicas = store.replicasOf(this.key);
    const hasNews = (node: Address) =>
      !before.includes(node) || viewChanges.includes(`+${nodeName(node)}`);
    return (
      before.length > 0 && (before.length !== boot.replicas.length || boot.replicas.some(hasNews))
    );
  }

  private holds(node: Address): boolean {
    return ['value', 'tombstone'].includes(this.cells[node - 1]?.state ?? '');
  }

  /** Before the key is used, its placement matters only if the failure is about nothing else. */
  private isNamed(node: Address): boolean {
    const { nodes, requests, isCopyOwed } = this.focus;
    return nodes.includes(node) && (this.isUsed || (requests.size === 0 && !isCopyOwed));
  }

  private isOfKey(attempt: Attempt | undefined): boolean {
    return attempt?.start.data.key === this.key;
  }

  private isWrite(attempt: Attempt | undefined): boolean {
    return this.isOfKey(attempt) && attempt!.start.data.operation !== 'read';
  }

  private isCited(attempt: Attempt | undefined): boolean {
    return attempt !== undefined && this.focus.requests.has(attempt.request);
  }

  /** Whether it belongs to the operation that has shown the failure. */
  private isMain(attempt: Attempt | undefined): boolean {
    return attempt !== undefined && attempt.request === this.focus.mainRequest;
  }
}

function describeSends({ sent }: Call): DraftEffect[] {
  const groups = Map.groupBy(
    sent.filter(({ to }) => !isClient(to)),
    ({ name }) => name,
  );
  return Array.from(groups, ([name, all]) => {
    const receivers = [...new Set(all.map(({ to }) => nodeName(to)))];
    return { text: `sent ${name} to ${listNames(receivers, NAMES_MAX)}`, at: all[0]!.id };
  });
}
