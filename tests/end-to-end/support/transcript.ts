/**
 * Runs the scripts in `tests/golden/transcripts` on three simulated production nodes. A script has
 * paragraphs. A paragraph of commands is followed by `----` and the messages that they cause:
 *
 * - `put NODE KEY VALUE`, `read NODE KEY`, `increment NODE KEY AMOUNT`: a new client sends a request.
 * - `drop KIND [FROM->TO]`: loses these messages until `heal`.
 * - `crash NODE`
 * - `run Nms`: advances the clock. Every message takes 1 ms.
 *
 * Versions are named in order of appearance: stamps `s1`, `s2` and so on, and ballots `b1`, `b2`.
 */

import {
  type Address,
  clientAddress,
  nodeName,
  parseAddress,
} from '../../../src/host/base/address';
import type { Message } from '../../../src/host/base/message';
import { isSameVersion, NO_VERSION } from '../../../src/hash-table/data/record';
import type { StoredRecord, Version } from '../../../src/host/stored-record';
import type {
  Operation,
  OperationResponse,
  ReplicaReply,
  ReplicaRequest,
} from '../../../src/hash-table/messages/store-messages';
import { isBallot } from '../../../src/hash-table/requests/linearizable/ballot';
import type {
  AtomicMessage,
  Lineage,
} from '../../../src/hash-table/requests/linearizable/messages';
import { unwrap } from '../../../src/simulation/envelope';
import { ProductionCluster } from '../../support/production-cluster';

const SEPARATOR = '\n----';
/** The cluster has formed by this tick, which a transcript calls 0 ms. */
const START = 3000;

/** Returns the script with the output that its commands produce now. */
export function runTranscript(script: string): string {
  const session = new Session();
  const paragraphs = script.trimEnd().split('\n\n');
  const results = paragraphs.map((paragraph) => {
    const input = paragraph.split(SEPARATOR)[0]!;
    const commands = input.split('\n').filter((line) => !line.startsWith('#'));
    if (commands.length === 0) return paragraph;
    for (const command of commands) session.execute(command);
    return [input + SEPARATOR, ...session.output.splice(0)].join('\n');
  });
  return `${results.join('\n\n')}\n`;
}

class Session {
  readonly output: string[] = [];
  private readonly application = new ProductionCluster({ nodes: 3, network: { latency: '1ms' } })
    .application;
  private readonly format = new MessageFormat();
  private dropped: string[] = [];
  private clients = 0;
  private tick = START;

  constructor() {
    this.application.advanceTo(START);
    for (const node of [1, 2, 3]) {
      const { host } = this.reactorOf(node);
      const send = host.send.bind(host);
      host.send = (to, message) => {
        const isLost = this.show(node, to, unwrap(message));
        if (!isLost && message.kind !== 'answer') send(to, message);
      };
    }
  }

  execute(command: string): void {
    const [name, ...args] = command.split(' ');
    const [first = '', key = '', value = ''] = args;
    const { application, tick } = this;
    switch (name) {
      case 'put':
      case 'read':
      case 'increment': {
        const client = clientAddress(++this.clients);
        const node = parseAddress(first)!;
        const id = { client, request: 1 };
        const request: Operation = { kind: 'operation', ...id, operation: name, key, value };
        application.kernel.at(tick, 'application', () => {
          this.show(client, node, request);
          this.reactorOf(node).onMessage(client, request);
        });
        return;
      }
      case 'drop':
        this.dropped.push(args.join(' '));
        return;
      case 'heal':
        this.dropped = [];
        return;
      case 'crash':
        application.addFault({ id: command, at: tick, crash: { nodes: [parseAddress(first)!] } });
        return;
      case 'run':
        this.tick += Number(/^(\d+)ms$/.exec(first)![1]);
        application.advanceTo(this.tick);
        return;
      default:
        throw new Error(`unknown command in a transcript: ${command}`);
    }
  }

  private reactorOf(node: Address) {
    return this.application.deployment!.server(node).reactor!;
  }

  /** Prints a message of the request path, and returns whether it is lost. */
  private show(from: Address, to: Address, message: Message): boolean {
    const details = this.format.detailsOf(message as Shown);
    if (details === undefined) return false;
    const { kind } = message;
    const link = `${nodeName(from)}->${nodeName(to)}`;
    const isLost = this.dropped.some((rule) => rule === kind || rule === `${kind} ${link}`);
    const time = `${this.application.now - START}ms`.padStart(6);
    this.output.push([time, link, kind, ...details, isLost && '(lost)'].filter(Boolean).join(' '));
    return isLost;
  }
}

type Shown = AtomicMessage | Operation | OperationResponse | ReplicaRequest | ReplicaReply;

class MessageFormat {
  private readonly names = new Map<string, string>();

  /** Returns undefined for background traffic, such as gossip and repair. Empty details are omitted. */
  detailsOf(message: Shown): (string | false)[] | undefined {
    switch (message.kind) {
      case 'operation':
        return [message.operation, message.key, message.value];
      case 'answer':
        return [message.outcome, message.outcome === 'ok' ? message.value : message.reason];
      case 'replicaRequest': {
        const { operation, value, version } = message;
        return [operation, operation !== 'read' && this.record({ value, version, deleted: false })];
      }
      case 'replicaReply':
        return [message.ok ? 'ok' : message.reason, ...message.found.map((r) => this.record(r))];
      case 'keyCommand': {
        const { stamp, type, change, isRetry } = message;
        const what = type === 'read' ? [type] : [change.action, change.operand];
        return [this.name(stamp), ...what, isRetry && 'retry'];
      }
      case 'keyResponse': {
        const { stamp, outcome, reason, result } = message;
        return [this.name(stamp), outcome, reason, result?.number ?? ''];
      }
      case 'keyPrepare':
      case 'keyAccepted':
        return [this.name(message.ballot)];
      case 'keyPromise': {
        const { ballot, record, evidence } = message;
        const { lineage, receipts, witnessed } = evidence!;
        const isEmpty = isSameVersion(record!.version, NO_VERSION);
        return [
          this.name(ballot),
          this.record(isEmpty ? undefined : record),
          ...this.lineage(lineage),
          this.list(
            'receipts',
            receipts.map(({ stamp }) => stamp),
          ),
          this.list('witnessed', witnessed),
        ];
      }
      case 'keyAccept': {
        const { record, receipts, lineage } = message;
        return [
          this.record(record),
          this.list(
            'receipts',
            receipts.list.map(({ stamp }) => stamp),
          ),
          ...this.lineage(lineage),
        ];
      }
      case 'keyRefusal': {
        const { ballot, refused, reason, conflict } = message;
        return [this.name(ballot), refused, reason, `below=${this.name(conflict)}`];
      }
      default:
        return undefined;
    }
  }

  private record(record: StoredRecord | undefined): string {
    if (record === undefined) return 'empty';
    return `${record.deleted ? 'tombstone' : record.value}@${this.name(record.version)}`;
  }

  private lineage(lineage: Lineage | undefined): (string | false)[] {
    return (['chosen', 'pending'] as const).map((name) =>
      this.list(name, lineage?.[name].map(({ ballot }) => ballot) ?? []),
    );
  }

  private list(name: string, versions: readonly Version[]): string | false {
    return versions.length > 0 && `${name}=${versions.map((each) => this.name(each)).join(',')}`;
  }

  private name(version: Version): string {
    const { timestamp, logical = 0, storageId, counter } = version;
    const key = [timestamp, logical, storageId, counter].join();
    const prefix = isBallot(version) ? 'b' : 's';
    const earlier = [...this.names.values()].filter((name) => name.startsWith(prefix));
    if (!this.names.has(key)) this.names.set(key, `${prefix}${earlier.length + 1}`);
    return this.names.get(key)!;
  }
}
