/** The machine of a server or a client. It records what a verdict needs to know of its sockets. */

import { Connection } from '../../runtime/machine/connection';
import type { Lan } from '../../runtime/machine/lan';
import { type AppHardware, Machine } from '../../runtime/machine/machine';
import type { Accept, Binding, Receive, SocketEvents } from '../../runtime/machine/system-calls';
import type { AppAnswered, RecordedAppEvent } from '../../scenario/model/app-events';

const STATUS_LINE = /^HTTP\/1\.\d (\d{3})/;
const STATUS_LINE_BYTES = 12;

export class ProgramMachine extends Machine {
  /** The number of ports that the process has begun to listen on. */
  ports = 0;
  private lastSentAt: number | undefined;
  private wasCalledBack = false;
  private readonly answers = new Set<string>();

  constructor(
    hardware: AppHardware,
    lan: Lan,
    private readonly record: (event: RecordedAppEvent) => void,
    private readonly now: () => number,
  ) {
    super(hardware, lan);
    this.calls.onCall = (name) => {
      if (name === 'send' || name === 'connect') this.onSent();
    };
  }

  onSent(): void {
    this.lastSentAt = this.now();
  }

  /** Returns the fields of `appExited` that describe the process's traffic. */
  traffic() {
    const { lastSentAt, wasCalledBack } = this;
    const hasTime = lastSentAt !== undefined && this.lan.keptHalfOpen.size > 0;
    return { ...(hasTime && { lastSentAt }), ...(wasCalledBack && { wasCalledBack }) };
  }

  override connect(host: string, port: number, events: SocketEvents, localPort: number) {
    /** Whether the first reply looked like HTTP, whose later reads may be only parts of a body. */
    let isHttp: boolean | undefined;
    const watched: SocketEvents = {
      ...events,
      data: (bytes) => {
        const start = String.fromCharCode(...bytes.subarray(0, STATUS_LINE_BYTES));
        const status = Number(STATUS_LINE.exec(start)?.[1]);
        isHttp ??= 'HTTP/1.'.startsWith(start.slice(0, 7));
        if (!isHttp || status < 400) this.onAnswered(host, port, 'replied');
        else if (status >= 400) this.onAnswered(host, port, 'httpError', status);
        events.data(bytes);
      },
      failed: (code, syscall) => {
        if (code === 'ECONNREFUSED') this.onAnswered(host, port, 'refused');
        events.failed(code, syscall);
      },
    };
    return super.connect(host, port, watched, localPort);
  }

  override listen(binding: Binding, accept: Accept) {
    const listener = super.listen(binding, (socket) => {
      const events = accept(socket);
      const data = (bytes: Uint8Array) => {
        this.wasCalledBack ||= this.lastSentAt !== undefined;
        events.data(bytes);
      };
      const isFromSelf = socket instanceof Connection && socket.peer === this.hardware.self;
      return isFromSelf ? events : { ...events, data };
    });
    if (typeof listener !== 'string') this.onListening(binding.address, listener.port);
    return listener;
  }

  override bind(binding: Binding, receive: Receive) {
    const socket = super.bind(binding, (data, sender, group) => {
      this.onAnswered(sender.address, sender.port, 'replied');
      receive(data, sender, group);
    });
    // A socket that only sends takes a free port.
    if (typeof socket !== 'string' && binding.port !== 0)
      this.onListening(binding.address, binding.port);
    return socket;
  }

  private onAnswered(host: string, port: number, answer: AppAnswered['answer'], status = 0): void {
    const key = `${host} ${port} ${answer} ${status}`;
    if (this.answers.has(key)) return;
    this.answers.add(key);
    this.record({ kind: 'appAnswered', host, port, answer, status });
  }

  private onListening(address: string, port: number): void {
    this.ports++;
    this.record({ kind: 'appListening', address, port });
  }
}
