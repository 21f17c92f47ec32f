/**
 * Serves procedures on the node that received them. One that neither writes nor calls TIME needs only
 * a linearizable read, which saves the disk writes of a round. All others go to the key's
 * coordinator.
 */

import { storedExpiry } from '../../data/record';
import {
  type Command,
  type Done,
  failure,
  isDeferred,
  NOT_FOUND,
  readCommand,
  success,
} from '../command';
import type { RequestContext } from '../request-context';
import type { ProcedureRunner } from './procedure-runner';
import { isUnchanged, purgeHorizon, watchOf } from './watch';
import { knob } from '../../../host/knob';

type Execute = (command: Command, endsAt: number, done: Done) => void;

const KEYS_MAX = knob('proceduresPolledKeys', 1_024, 1);

export class ProcedureRouter {
  /** The keys whose last procedure wrote nothing, as when clients poll a lock that is taken. */
  private readonly polled: RecentMap<string, true>;

  constructor(
    private readonly context: RequestContext,
    private readonly runner: ProcedureRunner,
    private readonly engine: { readonly read: Execute; readonly forward: Execute },
  ) {
    this.polled = new RecentMap(KEYS_MAX.on(context.host));
  }

  execute(command: Command, endsAt: number, done: Done): void {
    const { key, change, stamp, id } = command;
    // If the client retries, another attempt may write.
    const mayBeNoOp = this.polled.has(key) && stamp === undefined && id === undefined;
    if (change.action === 'run' && !mayBeNoOp) this.forward(command, endsAt, done);
    else if (this.context.clock.wall.isTrusted()) this.tryRead(command, endsAt, done);
    else this.context.after(0, done.bind(undefined, failure('fail', 'clock skew')));
  }

  private tryRead(command: Command, endsAt: number, done: Done): void {
    const { context, runner } = this;
    const { action, expected: watch } = command.change;
    const startedAt = context.clock.wall.now();
    const read = { ...readCommand(command.key), storedBytesMax: command.storedBytesMax };
    this.engine.read(read, endsAt, (found) => {
      const { outcome, reason, existed, previous: value, version } = found;
      const expiresAt = storedExpiry(found.expiresAt);
      // The key may have expired since it was read.
      const now = Math.min(context.clock.wall.now(), (expiresAt ?? Infinity) - 1);
      const horizon = purgeHorizon(context, command.key, now);
      const evaluate = () => {
        const effect = runner.run(command, existed ? { value, expiresAt } : undefined, now);
        if (effect?.needsRound === true) this.forward(command, endsAt, done);
        else if (effect !== undefined) done(success(effect.result, version));
        else if (context.host.monotonicNow() >= endsAt) done(failure('fail', 'overloaded'));
        else context.after(Math.max(0, runner.waitTicks), evaluate);
      };
      if (outcome !== 'ok') done(isDeferred(found) ? found : failure('fail', reason));
      else if (action === 'watch')
        done(success({ ...NOT_FOUND, existed, number: watchOf(found, startedAt) }, version));
      else if (watch === '' || isUnchanged(watch, { since: version, exists: existed, horizon }))
        evaluate();
      // Only the coordinator can tell whether the newer version is that of a write.
      else this.forward(command, endsAt, done);
    });
  }

  private forward(command: Command, endsAt: number, done: Done): void {
    this.polled.delete(command.key);
    this.engine.forward(command, endsAt, (result) => {
      if (result.status === 'unmet' && result.previous !== '') this.polled.set(command.key, true);
      done(result);
    });
  }
}

/** A map for hints, which keeps only the entries that were set last. */
class RecentMap<K, V> extends Map<K, V> {
  constructor(private readonly sizeMax: number) {
    super();
  }

  override set(key: K, value: V): this {
    this.delete(key);
    if (this.size >= this.sizeMax) this.delete(this.keys().next().value!);
    return super.set(key, value);
  }
}
