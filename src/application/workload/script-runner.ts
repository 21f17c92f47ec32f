/** Runs scripted operations: those that a scenario lists explicitly, with their times. */

import type { Address } from '../../host/base/address';
import { operationOptions } from '../../hash-table/messages/operation-options';
import { compareTimes, NO_VERSION, tombstone } from '../../hash-table/data/record';
import type { HybridTime, StoredRecord } from '../../host/stored-record';
import type { StoreCompletedEvent } from '../../hash-table/messages/store-events';
import type { Operation } from '../../hash-table/messages/store-messages';
import type { Kernel } from '../../simulation/kernel';
import type { OperationStep, ResolvedOperation, Script } from '../../scenario/sections/workload';

/**
 * The client number recorded for operations that the scenario lists explicitly. No simulated client
 * sends them; they are passed directly to their coordinator.
 */
const CLIENT = 0;

export interface ScriptOptions {
  /**
   * The coordinator for operations that do not specify one. By default, each operation picks a
   * random live node.
   */
  readonly coordinator?: Address | undefined;
  /**
   * Whether each request carries the newest timestamp of any completed operation, so that the
   * coordinator's hybrid logical clock assigns a higher one.
   */
  readonly sendsSeenTime: boolean;
  /**
   * Whether all operations of a tick start before any message is handled. If messages can take no
   * time, one write could otherwise end before the next begins, yet have the same timestamp.
   */
  readonly startsTogether?: boolean;
}

export class ScriptRunner {
  readonly resolved: ResolvedOperation[] = [];
  /** The newest timestamp in any completed operation. */
  private seen: HybridTime = NO_VERSION;
  /** The context of each completed read, by the id of its step. */
  private readonly contexts = new Map<string, StoredRecord>();
  /** With `startsTogether`, the operations that have yet to start, by tick. */
  private readonly due = new Map<number, OperationStep[]>();

  constructor(
    private readonly kernel: Kernel,
    { announcements, operations }: Script,
    private readonly options: ScriptOptions = { sendsSeenTime: false },
  ) {
    for (const { at, lines } of announcements) {
      kernel.at(at, 'application', () => {
        for (const line of lines) kernel.note(0, line);
      });
    }
    if (options.sendsSeenTime || operations.some(({ basedOn }) => basedOn !== undefined)) {
      kernel.subscribe({
        kinds: ['completed'],
        on: ({ data }) => {
          this.see(data);
        },
      });
    }
    for (const step of operations) this.add(step, 'script');
    kernel.hasScript = true;
  }

  /**
   * Schedules an additional operation, for the current tick or later.
   * @param lane `script` runs it exactly as if the scenario listed it last, as a replay will
   */
  add(step: OperationStep, lane: 'script' | 'application' = 'application'): void {
    const steps = this.due.get(step.at) ?? [];
    steps.push(step);
    if (steps.length > 1) return;
    if (this.options.startsTogether === true) this.due.set(step.at, steps);
    this.kernel.at(step.at, lane, () => {
      this.due.delete(step.at);
      for (const each of steps) this.run(each);
    });
  }

  private run(step: OperationStep): void {
    const { kernel } = this;
    const coordinator = this.coordinatorOf(step);
    const request = this.resolved.length + 1;
    const asked = step.coordinator === undefined ? {} : { asked: step.coordinator };
    this.resolved.push({ ...step, coordinator, ...asked, request });
    for (const line of step.announce ?? []) kernel.note(0, line);
    if (coordinator === undefined) return;
    const { operation, key, value, basedOn } = step;
    // A write that is based on an unfinished read has an empty context.
    const context =
      basedOn === undefined ? undefined : (this.contexts.get(basedOn) ?? tombstone(NO_VERSION));
    const options = operationOptions({ ...step, seen: this.seen, context });
    const command: Operation = {
      kind: 'operation',
      client: CLIENT,
      request,
      operation,
      key,
      value,
      options,
    };
    kernel.command(coordinator, command);
  }

  private see({
    client,
    request,
    operation,
    outcome,
    version,
    context,
  }: StoreCompletedEvent): void {
    if (client !== CLIENT) return;
    if (this.options.sendsSeenTime && compareTimes(version, this.seen) > 0) this.seen = version;
    // Last-write-wins ignores contexts, but the history still shows what each write had seen.
    if (operation === 'read' && outcome !== 'unknown')
      this.contexts.set(this.resolved[request - 1]!.id, context ?? tombstone(version));
  }

  private coordinatorOf(step: OperationStep): Address | undefined {
    const { kernel } = this;
    const { id, coordinator = this.options.coordinator } = step;
    if (coordinator !== undefined) return kernel.isUp(coordinator) ? coordinator : undefined;
    const up = kernel.upNodes();
    const stream = kernel.random.stream(`coordinator ${id}`);
    return up.length === 0 ? undefined : up[stream.below(up.length)]!;
  }
}
