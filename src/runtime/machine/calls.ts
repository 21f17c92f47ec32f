/** Performs the system calls of one process, and tells the run about each. */

import type { Hardware } from './hardware';
import type { Lan } from './lan';
import type { Caller, CallName, SystemCall } from './system-calls';

/** The site defaults to the current position of the process. */
export type CallDetails = Partial<SystemCall> & Pick<SystemCall, 'target'>;

export class Calls {
  caller!: Caller;

  constructor(
    readonly hardware: Hardware,
    private readonly lan: Lan,
  ) {}

  /** @param describe is called only if the run follows system calls */
  make<T>(name: CallName, describe: () => CallDetails, perform: () => T): T {
    const { observer } = this.lan;
    if (observer === undefined) return perform();
    const { self: host, boot } = this.hardware;
    const call = { host, boot, name, site: this.caller.site(), ...describe() };
    const result = perform();
    observer(call, result);
    return result;
  }
}
