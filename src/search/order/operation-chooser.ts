/** Chooses operations that the scenario's clients could have sent. */

import type { Address } from '../../node/base/address';
import { ATOMIC_OPERATIONS } from '../../node/messages/store-messages';
import type { ClientsOptions } from '../../scenario/parts/clients';
import type { ScheduleStep } from '../../scenario/parts/schedule';
import { isWithoutValue } from '../../scenario/parts/workload';
import type { Kernel } from '../../simulation/kernel';
import type { Stream } from '../../simulation/random';
import { oneOf } from '../generate/random-choice';

const OPERATIONS = ['read', 'put', 'update', 'delete', ...ATOMIC_OPERATIONS] as const;

export class OperationChooser {
  /** The latest value that was sent for each key. */
  private readonly values = new Map<string, string>();
  private readonly keys: number;
  private started = 0;
  private readyAt: number;

  constructor(
    private readonly kernel: Kernel,
    private readonly draw: Stream,
    private readonly clients: ClientsOptions,
    private readonly servesCreate: boolean,
  ) {
    this.keys = Math.min(clients.keys.count, oneOf(draw, [1, 1, 2]));
    this.readyAt = clients.firstTick;
    kernel.subscribe({
      kinds: ['completed'],
      on: ({ time, data }) => {
        if (data.request === this.started) this.readyAt = time + 1;
      },
    });
  }

  /** A scenario with one client may rely on having one operation and one coordinator at a time. */
  next(node: Address, firstNode: Address): ScheduleStep | undefined {
    const { draw, values } = this;
    const { count, mix, timeoutTicks, lastTick } = this.clients;
    const at = this.kernel.now;
    if (at < this.readyAt || at > lastTick) return undefined;
    if (count === 1) this.readyAt = at + timeoutTicks;
    const key = `k${draw.integer(1, this.keys)}`;
    const names = OPERATIONS.filter((name) => (mix[name] ?? 0) > 0);
    const expected = values.get(key);
    const first = names.includes('put') ? 'put' : this.servesCreate ? 'create' : oneOf(draw, names);
    const operation = expected === undefined ? first : oneOf(draw, names);
    const step = { at, operation, key, to: count === 1 ? firstNode : node } as const;
    // Values are unique, and leave room for increments.
    const value = `${++this.started}00`;
    if (isWithoutValue(operation))
      return operation === 'increment' ? { ...step, value: '1' } : step;
    values.set(key, value);
    return { ...step, value, ...(operation === 'compareAndSet' && { expected: expected ?? '' }) };
  }
}
