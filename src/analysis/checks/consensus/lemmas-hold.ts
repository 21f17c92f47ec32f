/**
 * Reconstructs the writes of per-key consensus from the events and messages of all nodes, and checks
 * each decision against them. It shares none of the reasoning by which a node decides.
 */

import { isInternalClient } from '../../../history/internal-client';
import type { RunRecord } from '../../../history/run';
import { type RawVerdict, reportProblem } from '../../../history/verdict';
import { type Address, clientNumber, nodeName } from '../../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import { covers, isSameVersion, laterVersion } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';
import { RequestMap } from '../../../hash-table/messages/request-map';
import type { StoreEvent, StoreServedEvent } from '../../../hash-table/messages/store-events';
import type {
  Reason,
  ReplicaRequest,
  StoreMessage,
} from '../../../hash-table/messages/store-messages';
import { requestIdOf } from '../../../hash-table/requests/attempts';
import type {
  Accept,
  AtomicEvent,
  AtomicMessage,
  KeyPromise,
} from '../../../hash-table/requests/linearizable/messages';
import { ringPlan, type Scenario, startingNodes } from '../../../scenario/model/scenario';
import { ClockCorrections } from '../../state/clock-corrections';
import { requestKey, type RequestKey } from '../../../history/request-key';
import type { ClientReply } from '../../../hash-table/messages/client-messages';
import { Violations } from '../violations';
import { KeyLemmas, type Write } from './key-lemmas';
import { PurgeLemma } from './purge-lemma';
import { formatTime } from '../../../common/time-format';

const CHECK = 'lemmasHold';
/** The reasons with which a reply still reveals the key's record. */
const REVEALING: readonly Reason[] = ['', 'no such key', 'exists', 'mismatch', 'not an integer'];

/** What a replica has done with a key, since it last had a reason to forget it. */
interface ReplicaState {
  /** The highest version that it has stored or promised. */
  floor?: { readonly version: Version; readonly event: number };
  /** The event in which it last returned each plain put to a read. */
  readonly returned: Map<Write, number>;
}

export class LemmasHold implements EventSink {
  readonly kinds = [
    'sent',
    'invoked',
    'served',
    'copied',
    'completed',
    'promised',
    'proposed',
    'roundEnded',
    'tombstoned',
    'removing',
    'purged',
    'handedOff',
    'started',
    'ringChanged',
  ] as const;
  /** A listener of its own, whose violations count toward this check. */
  readonly purge: PurgeLemma;
  /** A second listener; undefined unless a clock correction may repeat a write. */
  readonly corrections: ClockCorrections | undefined;
  private readonly replicaCount: number;
  private readonly violations = new Violations();
  private readonly keys = new Map<string, KeyLemmas>();
  private readonly writes = new RequestMap<Write>();
  /** The commands that each round asked the replicas about. */
  private readonly inquiries = new Map<Write, readonly Write[]>();
  /** For each read in flight, the newest write that had completed when it began. */
  private readonly reads = new Map<string, Write | undefined>();
  private readonly replicas = new Map<Address, Map<KeyLemmas, ReplicaState>>();
  /** The keys whose removal each node has submitted to its disk, and not yet reported as done. */
  private readonly removals = new Map<Address, Set<KeyLemmas>>();
  /** The first stamp under which each write of the client library was acknowledged. */
  private readonly acknowledged = new Map<
    RequestKey,
    { readonly write: Write; readonly event: number }
  >();
  /** The event that is being handled. */
  private event!: EventView;

  constructor(private readonly scenario: Scenario) {
    const { cluster } = scenario;
    this.replicaCount = Math.min(cluster.store?.replicas ?? 0, startingNodes(cluster).length);
    this.corrections = ClockCorrections.of(scenario);
    this.purge = new PurgeLemma(
      cluster.store?.replicas ?? 0,
      ringPlan(cluster),
      (version) => this.writes.get(requestIdOf(version))?.began ?? Infinity,
      (event, key, problem, cause) => {
        this.event = event;
        this.keyOf(key).report('Purge', problem, cause);
      },
    );
  }

  on(event: ViewFor<LemmasHold>): void {
    this.event = event;
    if (event.kind === 'started') this.onStarted(event.node);
    else if (event.kind === 'ringChanged') this.replicas.delete(event.node);
    else if (event.kind === 'removing')
      this.removals
        .getOrInsertComputed(event.node, () => new Set())
        .add(this.keyOf(event.data.key));
    else if (event.kind !== 'sent') this.onStoreEvent(event.data);
    else if (event.data?.kind === 'clientReply')
      this.onClientReply(event.to, event.data as ClientReply);
    else if (event.data !== undefined) this.onSent(event.data as StoreMessage | AtomicMessage);
  }

  verdict({ seed }: RunRecord): RawVerdict {
    if (seed === '') {
      const reason = 'needs a simulation, because a recording can lack messages';
      return reportProblem(CHECK, 'unknown', 'notApplicable', reason);
    }
    const passed = 'every step of per-key consensus met its lemmas';
    return this.violations.verdict(
      CHECK,
      passed,
      'writes by consensus (`replication.atomic`) to check',
    );
  }

  /** A purge can reach the disk although a crash keeps the node from reporting it. */
  private onStarted(node: Address): void {
    this.replicas.delete(node);
    for (const key of this.removals.get(node) ?? [])
      key.purged = laterVersion(key.purged, key.newestTombstone);
    this.removals.delete(node);
  }

  private onStoreEvent(data: StoreEvent | AtomicEvent): void {
    if (!('key' in data)) return;
    const { id, node } = this.event;
    const key = this.keyOf(data.key);
    if (data.kind === 'served') this.onServed(key, data);
    else if (data.kind === 'promised') this.raiseFloor(key, data.ballot);
    else if (data.kind === 'copied') this.onStored(key, data.version)?.witnesses?.add(data.from);
    else if (data.kind === 'proposed') this.onProposed(key, data);
    else if (data.kind === 'roundEnded' && data.reason === '')
      key.complete(this.writeOf(key, data.ballot), id);
    else if (data.kind === 'invoked' || data.kind === 'completed') this.onOperation(key, data);
    else if (data.kind === 'tombstoned')
      key.newestTombstone = laterVersion(key.newestTombstone, data.version);
    else if (data.kind === 'purged') key.purged = laterVersion(key.purged, data.version);
    else if (data.kind === 'handedOff') this.replicas.get(node)?.delete(key);
    if (data.kind === 'purged' || data.kind === 'handedOff') this.removals.get(node)?.delete(key);
  }

  private onOperation(key: KeyLemmas, data: EventView<'invoked' | 'completed'>['data']): void {
    const name = `${this.event.node} ${data.client} ${data.request}`;
    if (data.kind === 'invoked') {
      if (data.operation === 'read') this.reads.set(name, key.newestCompleted);
      else if (data.operation === 'put' && data.options?.isBlind === true)
        this.writeOf(key, data.options.version).isOrdered = true;
      return;
    }
    const newest = this.reads.get(name);
    this.reads.delete(name);
    if (data.outcome === 'unknown' || !REVEALING.includes(data.reason)) return;
    if (newest !== undefined && !key.isCurrent(data.version, newest.version))
      key.report('Read', 'missed a write that had completed before its read', newest.completed);
    this.onAnswer(data.version, false);
  }

  private onSent(message: StoreMessage | AtomicMessage): void {
    if (message.kind === 'replicaRequest') this.onRequest(this.keyOf(message.key), message);
    else if (message.kind === 'keyPromise') this.onPromise(message);
    else if (message.kind === 'keyAccept') this.onAccept(this.keyOf(message.key), message);
    else if (message.kind === 'keyResponse' && message.outcome === 'ok')
      this.onAnswer(message.version, isSameVersion(message.version, message.stamp));
    else if (message.kind === 'keyCommand' && message.type !== 'read')
      this.writeOf(this.keyOf(message.key), message.stamp);
    else if (message.kind === 'keyPrepare') {
      const key = this.keyOf(message.key);
      const commands = message.inquiry?.writes.map(({ stamp }) => this.writeOf(key, stamp));
      this.inquiries.set(this.writeOf(key, message.ballot), commands ?? []);
    } else if (message.kind === 'forget')
      // A replica hides a tombstone before it reports the purge, and may crash in between.
      for (const entry of message.entries) {
        const key = this.keyOf(entry.key);
        key.purged = laterVersion(key.purged, entry.version);
      }
  }

  /** The other lemmas know a command by its stamp, so they cannot tell that two stamps are one call. */
  private onClientReply(client: Address, { step, outcome, request, version }: ClientReply): void {
    const write = this.writes.get(requestIdOf(version));
    if (step !== 'clientCommit' || outcome !== 'ok' || write === undefined) return;
    const name = requestKey({ client: clientNumber(client), request });
    const first = this.acknowledged.getOrInsertComputed(name, () => ({
      write,
      event: this.event.id,
    }));
    if (first.write !== write)
      write.key.report(
        'Once',
        `acknowledged a write of ${nodeName(client)} under a second version`,
        first.event,
      );
  }

  private onRequest(key: KeyLemmas, request: ReplicaRequest): void {
    const { id, node } = this.event;
    key.replicas = Math.min(key.replicas, request.replicas.length);
    if (request.operation !== 'put' || !isInternalClient(request.client)) return;
    const put = this.writeOf(key, request.version);
    if (put.witnesses?.has(node) === true) return;
    (put.witnesses ??= new Set()).add(node);
    (put.knownWitnesses ??= new Set()).add(node);
    if (put.proposed === undefined) key.propose(put, [put], id);
    const { floor } = this.replicaOf(key);
    if (floor !== undefined && !key.isCurrent(put.version, floor.version))
      key.report('Witness', 'sent a plain put below its own record or promise', floor.event);
  }

  private onServed(key: KeyLemmas, { operation, reason, version }: StoreServedEvent): void {
    // A replica hides a tombstone while it purges it. If it is the only one, no `forget` has shown that.
    if (this.removals.get(this.event.node)?.has(key) === true && key.replicas === 1)
      key.purged = laterVersion(key.purged, key.newestTombstone);
    const write = this.onStored(key, version);
    if (write === undefined || operation !== 'read' || !REVEALING.includes(reason)) return;
    const { floor, returned } = this.replicaOf(key);
    if (!key.isCurrent(version, floor!.version))
      key.report('Read', 'served a read below its own record or promise', floor!.event);
    (write.readFrom ??= new Set()).add(this.event.node);
    if (write.witnesses !== undefined) returned.set(write, this.event.id);
  }

  private onStored(key: KeyLemmas, version: Version): Write | undefined {
    this.raiseFloor(key, version);
    const write = this.proposalOf(version);
    write?.witnesses?.add(this.event.node);
    return write;
  }

  private onPromise({ ballot, evidence }: KeyPromise): void {
    const round = this.writes.get(requestIdOf(ballot));
    if (round === undefined) return;
    (round.promises ??= new Map()).set(this.event.node, this.event.id);
    if (evidence === undefined) return;
    const { key } = round;
    for (const put of this.inquiries.get(round) ?? []) {
      const read = this.replicaOf(key).returned.get(put);
      if (evidence.witnessed.some((stamp) => isSameVersion(stamp, put.version)))
        for (const set of [put.witnesses, put.knownWitnesses]) set?.add(this.event.node);
      else if (read !== undefined && !key.isCurrent(evidence.forgotten, put.version))
        key.report('Witness', 'denied a put that it had returned to a read', read, put.proposed);
    }
  }

  private onProposed(key: KeyLemmas, data: Extract<AtomicEvent, { kind: 'proposed' }>): void {
    const round = this.writeOf(key, data.ballot);
    const base = this.proposalOf(data.base);
    const commands = data.effects.map(({ stamp }) => this.writeOf(key, stamp));
    round.base = data.base;
    key.propose(round, commands, this.event.id);
    key.checkOrder('Order', 'proposed a round', round);
    if (base === undefined) return;
    round.ancestors.push(base);
    key.checkAdoption(round, base);
  }

  private onAccept(key: KeyLemmas, { record, receipts, lineage }: Accept): void {
    const round = this.writeOf(key, record.version);
    if (round.answers !== undefined || lineage === undefined) return;
    const chosen = lineage.chosen.at(-1);
    if (chosen !== undefined) key.complete(this.writeOf(key, chosen.ballot), this.event.id);
    for (const { ballot } of lineage.pending) round.ancestors.push(this.writeOf(key, ballot));
    round.cutOff = this.proposalOf(lineage.since);
    // The receipt of a request ID does not name a stamp.
    const stamped = receipts.list.filter(({ id }) => id === '');
    round.answers = stamped.map(({ stamp }) => this.writeOf(key, stamp));
    for (const command of round.answers) key.checkOverwritten(command);
  }

  private onAnswer(version: Version, isPut: boolean): void {
    const write = this.proposalOf(version);
    if (write === undefined) return;
    if (covers(write.key.purged, version)) this.violations.excuse('after a purge');
    else this.violations.examined++;
    if (isPut) write.key.complete(write, this.event.id);
    else write.key.read(write, this.event.id);
  }

  private raiseFloor(key: KeyLemmas, version: Version): void {
    const replica = this.replicaOf(key);
    if (replica.floor === undefined || !covers(replica.floor.version, version))
      replica.floor = { version, event: this.event.id };
  }

  /** Returns undefined for a version that consensus did not write. */
  private proposalOf(version: Version): Write | undefined {
    const write = this.writes.get(requestIdOf(version));
    return write?.proposed === undefined ? undefined : write;
  }

  private writeOf(key: KeyLemmas, version: Version): Write {
    const id = requestIdOf(version);
    const known = this.writes.get(id);
    if (known !== undefined) return known;
    const began = this.event.id;
    const predecessor = key.newestCompleted;
    const write = { key, version, began, predecessor, ancestors: [], attempts: [], applies: [] };
    this.writes.set(id, write);
    return write;
  }

  private replicaOf(key: KeyLemmas): ReplicaState {
    const keys = this.replicas.getOrInsertComputed(this.event.node, () => new Map());
    return keys.getOrInsertComputed(key, () => ({ returned: new Map() }));
  }

  private keyOf(name: string): KeyLemmas {
    return this.keys.getOrInsertComputed(name, () => {
      let isViolated = false;
      const mayRepeat = ({ began }: Write) => this.corrections?.mayRepeat(name, began) === true;
      const report: KeyLemmas['report'] = (lemma, problem, ...events) => {
        // Later violations of the key usually follow from the first.
        if (isViolated) return;
        isViolated = true;
        const { id, node, time } = this.event;
        const where = `the ${lemma} lemma fails for ${JSON.stringify(name)} at ${formatTime(time, this.scenario.tickMicros)}`;
        const evidence = new Set([id, ...events.filter((each) => each !== undefined)]);
        const description = `${where}: ${nodeName(node)} ${problem}`;
        this.violations.add({ code: lemma, key: name, description }, ...evidence);
      };
      return new KeyLemmas(this.replicaCount, report, mayRepeat);
    });
  }
}
