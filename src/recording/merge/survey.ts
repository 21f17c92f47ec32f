/** The first pass over a cluster's recordings. It collects the data that the event playback must know in advance. */

import type { AtomicEvent } from '../../hash-table/requests/linearizable/messages';
import type { StoreEvent } from '../../hash-table/messages/store-events';
import type { Ending, Recording } from '../recording';
import { arrangeBoots, type Boot, type BootSeries, localMicros } from './boots';
import { CausalMerge, type MergedStep, type MergeVisitor, type SentMessage } from './causal-merge';
import { ClientOperations } from './client-operations';
import { ClockBounds } from './clock-bounds';
import { ConsensusRounds } from './consensus-rounds';
import { Coverage } from './coverage';
import { type UnrecordedWrite, UnrecordedWrites } from './unrecorded-writes';

/** The delivery status of the messages that one boot sent to recorded boots. */
interface Deliveries {
  /** The serial numbers of the messages without a recorded arrival. */
  readonly missing: Set<number>;
  /** The serial number of the last message that each receiver got. */
  readonly last: Map<Boot, number>;
}

export class Survey implements MergeVisitor {
  readonly series: readonly BootSeries[];
  readonly clocks = new ClockBounds();
  private readonly rounds = new ConsensusRounds();
  readonly operations = new ClientOperations(this.rounds);
  readonly coverage: Coverage;
  /** The local times of each boot's first and last step. */
  readonly spans = new Map<Boot, { readonly first: number; last: number }>();
  /** Available once `advance` has returned true. */
  unrecordedWrites: readonly UnrecordedWrite[] = [];
  private readonly writes = new UnrecordedWrites(this.rounds);
  private readonly deliveries = new Map<Boot, Deliveries>();
  private readonly merge: CausalMerge;

  /** @throws InputError if the recordings do not belong together */
  constructor(readonly recordings: readonly Recording[]) {
    this.series = arrangeBoots(recordings);
    const boots = this.series.flat();
    for (const boot of boots) this.deliveries.set(boot, { missing: new Set(), last: new Map() });
    this.coverage = new Coverage(boots);
    this.merge = new CausalMerge(this.series, this);
  }

  get bytesRead(): number {
    return this.merge.bytesRead;
  }

  /** Reads up to `steps` steps. Returns true when the survey is complete; do not call it again. */
  advance(steps: number): boolean {
    if (!this.merge.advance(steps)) return false;
    this.clocks.finish();
    this.unrecordedWrites = this.writes.finish(this.operations.all);
    this.rounds.clear();
    return true;
  }

  /** Whether the recordings prove that a message never arrived. */
  isLost({ from, to, serial }: SentMessage): boolean {
    const { missing, last } = this.deliveries.get(from)!;
    if (to === undefined || !missing.has(serial)) return false;
    return serial < (last.get(to) ?? 0) || this.coverage.endings.get(to)!.kind === 'complete';
  }

  onStep({ boot, step, arrival, sends }: MergedStep): void {
    const now = localMicros(boot, step);
    if (step.index === 0) this.spans.set(boot, { first: now, last: now });
    else this.spans.get(boot)!.last = now;
    if (arrival !== undefined) {
      const { missing, last } = this.deliveries.get(arrival.from)!;
      missing.delete(arrival.serial);
      last.set(boot, arrival.serial);
      this.clocks.addMessage(arrival.from.clock, arrival.sentAt, boot.clock, now);
    }
    const { missing } = this.deliveries.get(boot)!;
    for (const sent of sends) if (sent?.to !== undefined) missing.add(sent.serial);
    for (const { name, args } of step.calls) {
      const event = name === 'record' ? (args[0] as StoreEvent | AtomicEvent) : undefined;
      if (event?.kind === 'proposed') this.rounds.onProposed(event, step.wall);
      else if (event !== undefined) this.writes.onEvent(event as StoreEvent);
    }
    this.operations.onStep(boot, step);
    this.coverage.onStep(step);
  }

  onEnd(boot: Boot, ending: Ending): void {
    this.coverage.endings.set(boot, ending);
  }
}
