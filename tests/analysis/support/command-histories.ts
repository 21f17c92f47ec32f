/** Builds histories of atomic commands, with the proposals that an atomic store would record. */

import type { EventSink } from '../../../src/host/base/events';
import { type Change, changeOf, type ChangeResult } from '../../../src/hash-table/data/change';
import { ClientHistoryBuilder } from './client-histories';

export class CommandHistoryBuilder<S extends EventSink> extends ClientHistoryBuilder<S> {
  private commands = 1_000;

  asks(tick: number, name: string, change: Partial<Change>, client = 1, watch?: string) {
    const command = { name, change: changeOf(change), watch };
    const asked = {
      client,
      request: ++this.commands,
      operation: 'update',
      key: 'k',
      value: '',
      command,
    };
    this.at(tick).does('asked', 1, { kind: 'asked', ...asked });
    return asked;
  }

  answers(tick: number, asked: object, given: Partial<ChangeResult> = {}): this {
    const result = { status: 'applied', existed: true, previous: '', number: '', ...given };
    const outcome = result.status === 'applied' ? 'ok' : 'fail';
    return this.at(tick).does('answered', 1, { ...asked, kind: 'answered', outcome, result });
  }

  /** Emits a command that begins and ends at one tick. */
  runs(
    tick: number,
    name: string,
    change: Partial<Change>,
    result?: Partial<ChangeResult>,
    client = 1,
  ): this {
    return this.answers(tick, this.asks(tick, name, change, client), result);
  }

  proposes(before: string | undefined, after: string | undefined): this {
    return this.does('proposed', 1, { key: 'k', effects: [{ isApplied: true, before, after }] });
  }

  skews(tick: number, node: number, fault: { stepTicks?: number; driftPpm?: number }): this {
    return this.at(tick).does('changed', node, { fault: 'clock', ...fault });
  }
}
