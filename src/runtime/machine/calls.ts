/** Performs the system calls of one process, with the faults that fall at them. */

import type { Hardware, NetworkHardware } from './hardware';
import type { CallFault, Lan } from './lan';
import type { Caller, CallName, SocketCaller, SystemCall } from './system-calls';

/** The site defaults to the current position of the process. */
export type CallDetails = Partial<SystemCall> & Pick<SystemCall, 'target'>;

/** The calls of a process that only uses TCP, such as a node of the built-in store. */
export type SocketCalls = Calls<NetworkHardware, SocketCaller>;

export class Calls<H extends NetworkHardware = Hardware, C extends SocketCaller = Caller> {
  caller!: C;
  onCall: ((name: CallName) => void) | undefined;
  /** Ends the process as a crash. It is set once a fault has made a call fail. */
  private crashAfterError: (() => void) | undefined;

  /** @param flush sends what the process has written, which a crash does not undo */
  constructor(
    readonly hardware: H,
    private readonly lan: Lan,
    private readonly flush: () => void,
  ) {}

  /**
   * @param describe is called only if the run follows system calls
   * @param perform gets the fault that changes the call's effect, if any
   * @param reset resets the call's connection
   */
  make<T>(
    name: CallName,
    describe: () => CallDetails,
    perform: (fault?: CallFault) => T,
    reset?: () => void,
  ): T {
    this.onCall?.(name);
    const { observer, tracer, options } = this.lan;
    if ((observer ?? tracer) === undefined && options.faults?.isArmed !== true) return perform();
    const call = { host: this.hardware.self, name, site: this.caller.site(), ...describe() };
    const onResult = tracer?.onCall(call);
    const result = perform(this.inject(call, options.faults?.atCall(call, 'call'), reset));
    observer?.(call);
    onResult?.(result);
    this.inject(call, options.faults?.atCall(call, 'return'), reset);
    return result;
  }

  onInjectedError(crash: (() => void) | undefined): void {
    this.crashAfterError = crash ?? this.crashAfterError;
  }

  crashIfInjected(): void {
    if (this.crashAfterError === undefined) return;
    this.flush();
    this.crashAfterError();
  }

  inject(
    call: SystemCall,
    fault: CallFault | undefined,
    reset?: () => void,
  ): CallFault | undefined {
    if (fault === undefined) return undefined;
    if (fault.halfOpen === true && call.connection !== undefined)
      this.lan.keptHalfOpen.add(call.connection);
    this.onInjectedError(fault.crash);
    if (fault.kind === 'crash') this.crashIfInjected();
    if (fault.kind === 'reset') reset!();
    return fault;
  }
}
