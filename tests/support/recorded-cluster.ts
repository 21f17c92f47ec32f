/**
 * A deterministic in-memory cluster whose nodes are recorded as `serve --record` records them. Each
 * machine has its own monotonic and wall clocks, with microsecond resolution.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '../../src/application/simulated-server/run-program';
import { type NodeInput, NodeRequests } from '../../src/node/cluster/boundary';
import { peerMessages } from '../../src/node/cluster/catalogs';
import type { ClusterHost } from '../../src/node/cluster/cluster-host';
import type { CommandArgument, CommandName, CommandReply } from '../../src/node/cluster/commands';
import type { StoredIdentity } from '../../src/node/cluster/identity';
import type { DiskResult } from '../../src/host/host';
import type { StoredRecord } from '../../src/host/stored-record';
import { valueBlock } from '../../src/recording/format/blocks';
import { Recorder } from '../../src/recording/recorder';
import { readSettings } from '../../src/server/config/settings';
import { RandomRoot } from '../../src/simulation/random';
import { putCommand, readCommand } from '../../src/hash-table/requests/command';

const FIRST_PORT = 7000;
export const WALL_START_MS = Date.UTC(2025, 2, 1, 12);
export const WEAK_QUORUMS = '{ r: 1, w: 1, quorum: sloppy }';

export interface RecordedClusterOptions {
  readonly ids?: readonly string[];
  /** The `replication` section of the config file. */
  readonly replication?: string;
  /** How far each machine's wall clock is ahead, in milliseconds. */
  readonly skewMs?: readonly number[];
  /** How much faster each machine's clocks run, as a fraction. */
  readonly drift?: readonly number[];
  readonly latencyMicros?: (from: number, to: number) => number;
}

interface Process {
  readonly requests: NodeRequests;
  readonly blocks: Uint8Array[];
  recorder?: Recorder;
  session?: number | undefined;
}

interface Machine {
  readonly id: string;
  readonly records: Map<string, StoredRecord>;
  readonly boots: Process[];
  stored?: StoredIdentity;
  running?: Process | undefined;
}

/** Nodes are identified by their index, from 0. */
export class RecordedCluster {
  /** The true time, in microseconds. */
  now = 0;
  private readonly machines: Machine[];
  /** Sorted by time, latest first. */
  private readonly agenda: { readonly at: number; readonly action: () => void }[] = [];
  private readonly random = new RandomRoot('1').stream('recorded cluster');

  constructor(private readonly options: RecordedClusterOptions = {}) {
    const { ids = ['node1', 'node2', 'node3'] } = options;
    this.machines = ids.map((id) => ({ id, records: new Map(), boots: [] }));
    for (const index of ids.keys()) this.start(index);
    this.wait(3000);
  }

  after(micros: number, action: () => void): void {
    const at = this.now + micros;
    this.agenda.splice(this.agenda.findLastIndex((other) => other.at > at) + 1, 0, { at, action });
  }

  wait(milliseconds: number): void {
    const end = this.now + milliseconds * 1000;
    while ((this.agenda.at(-1)?.at ?? Infinity) <= end) {
      const { at, action } = this.agenda.pop()!;
      this.now = at;
      action();
    }
    this.now = end;
  }

  submit<N extends CommandName>(
    index: number,
    name: N,
    argument: CommandArgument<N>,
    done: (reply: CommandReply<N>) => void,
  ): void {
    this.machines[index]!.running!.requests.execute(name, argument, (reply) => {
      this.after(1, () => {
        done(reply);
      });
    });
  }

  /** Executes a command and waits for its reply. */
  execute<N extends CommandName>(index: number, name: N, argument: CommandArgument<N>) {
    const replies: CommandReply<N>[] = [];
    this.submit(index, name, argument, (reply) => replies.push(reply));
    while (replies.length === 0) this.wait(5);
    return replies[0]!;
  }

  put(index: number, key: string, value: string) {
    return this.execute(index, 'submit', putCommand(key, value));
  }

  get(index: number, key: string) {
    return this.execute(index, 'submit', readCommand(key));
  }

  /** Writes a node's finished steps. A node that is killed loses the rest. */
  flush(index: number): void {
    this.machines[index]!.running?.recorder!.flush();
  }

  stop(index: number): void {
    this.flush(index);
    this.machines[index]!.running?.blocks.push(valueBlock('end', { problem: undefined }));
    this.kill(index);
  }

  kill(index: number): void {
    this.machines[index]!.running = undefined;
  }

  /** Stops all nodes, and writes the recordings to `directory/ID.BOOT.rec`. */
  save(directory: string): string {
    mkdirSync(directory, { recursive: true });
    for (const [index, { id, boots }] of this.machines.entries()) {
      this.stop(index);
      for (const [i, { blocks }] of boots.entries())
        writeFileSync(join(directory, `${id}.${i + 1}.rec`), Buffer.concat(blocks));
    }
    return directory;
  }

  start(index: number): void {
    const machine = this.machines[index]!;
    const { replication = '{}', drift = [], skewMs = [] } = this.options;
    const deliver = (input: NodeInput) => {
      if (machine.running !== process) return;
      process.recorder!.handle(input);
      process.session ??= process.recorder!.queries?.bootIdentity().session;
    };
    const process: Process = { requests: new NodeRequests(deliver), blocks: [] };
    const localMicros = () => Math.floor(this.now * (1 + (drift[index] ?? 0)));
    const origin = localMicros();
    const nowMicros = () => localMicros() - origin;
    const host: ClusterHost = {
      ...this.networkOf(index, process, deliver),
      ...this.machineOf(machine, deliver),
      monotonicNow: () => Math.floor(nowMicros() / 1000),
      wallNow: () => WALL_START_MS + (skewMs[index] ?? 0) + Math.floor(localMicros() / 1000),
    };
    const config = Buffer.from(`cluster: { replication: ${replication} }`);
    const contacts = this.machines.map((_, i) => ({ host: 'machine', port: FIRST_PORT + i }));
    const options = {
      id: machine.id,
      address: contacts[index]!,
      join: contacts,
      bootstrapExpect: contacts.length,
      isSpare: false,
      settings: { ...readSettings('config', config), storage: undefined },
    };
    process.recorder = new Recorder(host, options, {
      ringsim: 'test',
      // Each machine has been up for a different time.
      clockOriginMicros: origin + index * 86_400e6,
      nowMicros,
      write: (bytes) => process.blocks.push(bytes),
      onError: (error) => {
        throw error;
      },
    });
    machine.boots.push(process);
    machine.running = process;
    deliver({ kind: 'start', stored: machine.stored });
  }

  private networkOf(from: number, process: Process, deliver: (input: NodeInput) => void) {
    const { latencyMicros = () => 200 } = this.options;
    const send = (to: number, action: (receiver: Process) => void) => {
      this.after(latencyMicros(from, to), () => {
        const receiver = this.machines[to]!.running;
        if (receiver !== undefined) action(receiver);
      });
    };
    return {
      greet: (contact, greeting) => {
        send(contact.port - FIRST_PORT, ({ requests }) => {
          requests.greet(greeting, (reply) => {
            this.after(latencyMicros(contact.port - FIRST_PORT, from), () => {
              if (reply !== undefined) deliver({ kind: 'greetingReply', contact, reply });
            });
          });
        });
      },
      sendTo: ({ port, session }, sent) => {
        const message = peerMessages.decode(peerMessages.encode(sent))!;
        send(port - FIRST_PORT, ({ recorder, session: current }) => {
          const { self } = process.recorder!.queries!;
          if (current === session)
            recorder!.handle({ kind: 'message', from: self, session: process.session!, message });
        });
      },
      sendToSelf: (message) => {
        this.after(1, () => {
          deliver({ kind: 'ownMessage', message });
        });
      },
      reply: (id, reply) => {
        process.requests.onReply(id, reply);
      },
      resolve: () => undefined,
      discard: () => undefined,
    } satisfies Partial<ClusterHost>;
  }

  private machineOf(machine: Machine, deliver: (input: NodeInput) => void) {
    const canceled = new Set<number>();
    const counts = { timers: 0, tokens: 0, saves: 0 };
    const later = (micros: number, input: () => NodeInput | undefined) => {
      this.after(micros, () => {
        const given = input();
        if (given !== undefined) deliver(given);
      });
    };
    const fail = (): never => {
      throw new Error(`${machine.id} exited`);
    };
    return {
      maxMessageBytes: 65_536,
      random: this.random,
      setTimer: (delay, timer, data = 0) => {
        const id = ++counts.timers;
        later(delay * 1000, () => (canceled.has(id) ? undefined : { kind: 'timer', timer, data }));
        return id;
      },
      cancel: (id) => void canceled.add(id),
      disk: {
        submit: (operation) => {
          const { records } = machine;
          if (operation.kind === 'write') records.set(operation.key, operation.value);
          if (operation.kind === 'remove') records.delete(operation.key);
          const entries = operation.kind === 'scan' ? [...records] : [];
          const result: DiskResult = { ok: true, entries };
          const token = ++counts.tokens;
          later(50, () => ({ kind: 'disk', token, result }));
          return token;
        },
      },
      save: (identity) => {
        machine.stored = identity;
        const count = ++counts.saves;
        later(50, () => ({ kind: 'saved', count }));
      },
      runProgram,
      record: () => undefined,
      abort: fail,
      restart: fail,
      halt: fail,
    } satisfies Partial<ClusterHost>;
  }
}

/** A read at the second node misses a write that the first accepted while it ran alone. */
export function staleReadIncident(options: RecordedClusterOptions = {}): RecordedCluster {
  const cluster = new RecordedCluster({ replication: WEAK_QUORUMS, ...options });
  cluster.put(0, 'cart', 'apple');
  cluster.stop(1);
  cluster.stop(2);
  cluster.put(0, 'cart', 'pear');
  cluster.stop(0);
  cluster.wait(1000);
  cluster.start(1);
  cluster.wait(4000);
  cluster.get(1, 'cart');
  return cluster;
}
