/** What Linux gives one process: TCP, UDP, files, ports and host names. */

import { mapDefined } from '../../common/omit-undefined';
import { type Address, isClient } from '../../host/base/address';
import { type Datagram, isSegment, type Segment } from '../../host/base/segment';
import type { DiskError } from '../../simulation/disk';
import { ipOf } from './addresses';
import { Calls } from './calls';
import type { Connection } from './connection';
import { Failure } from './file-tree';
import type { Hardware } from './hardware';
import type { Lan } from './lan';
import { OpenFiles } from './open-files';
import type {
  Accept,
  BindError,
  Binding,
  Caller,
  Connected,
  ConnectError,
  DatagramSocket,
  FileCalls,
  HostListener,
  Receive,
  SocketEvents,
  SystemCalls,
} from './system-calls';
import { Tcp } from './tcp';
import { Udp } from './udp';
import { EphemeralPorts } from './ports';

/** Only the machine of an app can reach the built-in store. */
export interface AppHardware extends Hardware {
  /**
   * Connects to the built-in store. Returns undefined if the address is not one of the store's.
   * @param open creates this machine's end of the connection, and sends nothing yet
   */
  connectToStore?(
    name: string,
    port: number,
    events: SocketEvents,
    open: (node: Address, port: number) => Connection | ConnectError,
  ): Connected;
}

export class Machine implements SystemCalls {
  protected readonly calls: Calls;
  private readonly tcp: Tcp;
  private readonly udp: Udp;
  private files: OpenFiles | undefined;
  /** The steps of asynchronous file calls that wait for the disk, oldest first. */
  private readonly diskSteps: (() => void)[] = [];
  /** The number of the disk's pending operations whose steps have already run. */
  private skippedWaits = 0;

  constructor(
    protected readonly hardware: AppHardware,
    protected readonly lan: Lan,
  ) {
    const ports = new EphemeralPorts(lan.options.seed, hardware);
    this.calls = new Calls(hardware, lan, () => {
      this.tcp.flush();
    });
    this.tcp = new Tcp(this.calls, lan, ports);
    this.udp = new Udp(this.calls, lan, ports);
  }

  /** Whether another program could still make the process run. */
  get hasSockets(): boolean {
    return this.tcp.hasSockets || this.udp.ports.taken.size > 0;
  }

  attach(caller: Caller): void {
    this.calls.caller = caller;
    const { tracer } = this.lan;
    if (tracer === undefined) return;
    caller.followBranches(tracer.onBranch.bind(tracer));
    const { hardware } = this;
    if (isClient(hardware.self)) tracer.onAppBoot(caller, hardware.disk().files.losses.splice(0));
  }

  /** Handles what the network has delivered. */
  receive(from: Address, message: Segment | Datagram): void {
    const receive = () => {
      if (isSegment(message)) this.tcp.receive(from, message);
      else this.udp.receive(from, message);
    };
    // A paused process gets only the segments that its kernel handles alone.
    if (this.lan.options.isPaused?.(this.hardware.self) === true) receive();
    else this.calls.caller.turn(receive);
  }

  /** Closes the sockets of a process that has exited. */
  exit(): void {
    this.tcp.closeAll();
  }

  /** Reports an injected error that did not come from one of this machine's calls. */
  onInjectedError(crash: () => void): void {
    this.calls.onInjectedError(crash);
  }

  crashIfInjected(): void {
    this.calls.crashIfInjected();
  }

  noteDifference(difference: string): void {
    this.lan.noteDifference(this.calls.caller.site(), difference);
  }

  resolve(name: string): string | undefined {
    const { options } = this.lan;
    return options.store?.resolve(name) ?? mapDefined(options.addressOf(name), ipOf);
  }

  connect(name: string, port: number, events: SocketEvents, localPort: number): Connected {
    const { hardware, tcp } = this;
    return (
      hardware.connectToStore?.(name, port, events, tcp.open.bind(tcp, localPort)) ??
      tcp.connect(name, port, events, localPort)
    );
  }

  listen(binding: Binding, accept: Accept): HostListener | BindError {
    const describe = () => ({ target: `${binding.address}:${binding.port}` });
    return this.calls.make('listen', describe, () => this.tcp.listen(binding, accept));
  }

  bind(binding: Binding, receive: Receive): DatagramSocket | BindError {
    return this.udp.bind(binding, receive);
  }

  file<Name extends keyof FileCalls>(name: Name, ...args: Parameters<FileCalls[Name]>) {
    const files = (this.files ??= new OpenFiles(this.calls, this.lan));
    const [file, second] = args as unknown as [string | number, unknown];
    const describe = () => ({
      target: name === 'rename' ? (second as string) : files.pathOf(file),
      args,
      ...(name === 'write' && { data: second as Uint8Array }),
    });
    return this.calls.make(name, describe, (fault) => {
      files.fault = fault;
      try {
        return { value: Reflect.apply(files[name], files, args) as ReturnType<FileCalls[Name]> };
      } catch (error) {
        if (error instanceof Failure) return error;
        throw error;
      }
    });
  }

  awaitDisk(operation: DiskError, done: () => void): void {
    const disk = this.hardware.disk();
    const { caller } = this.calls;
    if (disk.wait === undefined) {
      caller.soon(done);
      return;
    }
    this.diskSteps.push(done);
    disk.wait(operation, () => {
      if (this.skippedWaits > 0) this.skippedWaits--;
      else caller.turn(this.diskSteps.splice(disk.choose?.(this.diskSteps.length) ?? 0, 1)[0]!);
    });
  }

  /** Returns the oldest `done` of `awaitDisk`, which the caller then runs without waiting. */
  skipDiskWait(): (() => void) | undefined {
    if (this.diskSteps.length > 0) this.skippedWaits++;
    return this.diskSteps.shift();
  }
}
