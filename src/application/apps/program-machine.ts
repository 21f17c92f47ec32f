/** The machine of a server or a client. It records what a verdict needs to know of its sockets. */

import type { Hardware } from '../../runtime/machine/hardware';
import type { Lan } from '../../runtime/machine/lan';
import { Machine } from '../../runtime/machine/machine';
import type { Accept, Receive } from '../../runtime/machine/system-calls';
import type { RecordedAppEvent } from '../../scenario/model/app-events';

export class ProgramMachine extends Machine {
  /** The number of ports that the process has begun to listen on. */
  ports = 0;

  constructor(
    hardware: Hardware,
    lan: Lan,
    private readonly record: (event: RecordedAppEvent) => void,
  ) {
    super(hardware, lan);
  }

  override listen(address: string, port: number, accept: Accept) {
    const listener = super.listen(address, port, accept);
    if (listener !== undefined) this.onListening(address, listener.port);
    return listener;
  }

  override bind(address: string, port: number, receive: Receive) {
    const socket = super.bind(address, port, receive);
    // A socket that only sends takes a free port.
    if (socket !== undefined && port !== 0) this.onListening(address, port);
    return socket;
  }

  private onListening(address: string, port: number): void {
    this.ports++;
    this.record({ kind: 'appListening', address, port });
  }
}
