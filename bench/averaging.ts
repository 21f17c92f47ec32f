/**
 * Averaging gossip (Jelasity, Montresor and Babaoglu, 2005), written as a user would write it. In
 * each period a node exchanges values with one random peer, and both adopt the mean. Measures CPU
 * time per protocol event (a delivered message or a timer) and memory per node at several cluster
 * sizes. Runs in a child process with fingerprinting on.
 */

import type { Address } from '../src/node/base/address';
import { address, oneOf, unsigned } from '../src/node/base/fields';
import type { Host, Program, TimerKind } from '../src/node/host/host';
import { Catalog, type Message } from '../src/node/base/message';
import { Kernel } from '../src/simulation/kernel';
import { inChild } from './child';

/** A value below 1,000, in millionths. */
interface Value {
  readonly kind: 'value';
  readonly way: 'there' | 'back';
  readonly value: number;
}

const messages = Catalog.of<Value>({
  value: { number: 1, fields: { way: oneOf('there', 'back'), value: unsigned(0x3fff_ffff) } },
});
const events = Catalog.of<{ kind: 'settled'; on: number }>({
  settled: { number: 32, fields: { on: address } },
});

const PERIOD: TimerKind = { name: 'period', layer: 'membership' };
const PERIOD_TICKS = 1000;

class Averaging implements Program {
  private value: number;

  constructor(
    private readonly host: Host,
    private readonly nodes: number,
  ) {
    this.value = (host.self % 1000) * 1_000_000;
  }

  start(): void {
    this.host.setTimer(1 + this.host.random.below(PERIOD_TICKS), PERIOD);
  }

  onTimer(): void {
    const { host } = this;
    host.setTimer(PERIOD_TICKS, PERIOD);
    const other = 1 + host.random.below(this.nodes - 1);
    host.send(other < host.self ? other : other + 1, this.message('there'));
  }

  onMessage(from: Address, message: Message): boolean {
    const { way, value } = message as Value;
    if (way === 'there') this.host.send(from, this.message('back'));
    this.value = Math.round((this.value + value) / 2);
    return true;
  }

  leave(): void {
    // This protocol has no membership list.
  }

  onDisk(): void {
    // Nothing is stored.
  }

  onCommand(): void {
    // There are no clients.
  }

  inspect(): number {
    return this.value;
  }

  private message(way: Value['way']): Value {
    return { kind: 'value', way, value: this.value };
  }
}

export interface AveragingFigures {
  /** Protocol events per second of CPU time. */
  readonly eventsPerSecond: number;
  /** Peak memory per node, including and excluding the process's baseline. */
  readonly bytesPerNode: number;
  readonly ownBytesPerNode: number;
  /** CPU time to create and start the cluster, per node. */
  readonly startNsPerNode: number;
  /** The fraction of the initial deviation that remains. Near 0 if the protocol converged. */
  readonly deviationLeft: number;
}

/** Runs the benchmark in a child process. */
export function measureAveraging(nodes: number): AveragingFigures {
  return inChild('averaging', [String(nodes)]) as AveragingFigures;
}

/** The child process's entry point. */
export function averagingChild(nodes: number): AveragingFigures {
  const bare = process.resourceUsage().maxRSS;
  let mark = process.cpuUsage();
  const seconds = () => {
    const { user, system } = process.cpuUsage(mark);
    mark = process.cpuUsage();
    return (user + system) / 1e6;
  };
  const simulation = new Kernel({
    seed: 'averaging',
    network: {
      delay: { distribution: 'uniform', minTicks: 10, maxTicks: 50 },
      maxMessageBytes: 1400,
      maxInFlight: nodes,
    },
    disk: { latencyTicks: 0, maxRecords: 0 },
    program: { messages, events, create: (host) => new Averaging(host, nodes) },
    nodes,
    nodeOrder: 'arrival',
  });
  for (let node = 1; node <= nodes; node++) simulation.start(node);
  const starting = seconds();
  const first = deviation(simulation, nodes);
  // Warm up the JIT, then measure at least four million events and three periods.
  const warm = PERIOD_TICKS * Math.max(1, Math.ceil(300_000 / nodes));
  simulation.advance(warm);
  const before = simulation.net.counts.delivered;
  seconds();
  const periods = Math.max(3, Math.ceil(1_500_000 / nodes));
  simulation.advance(warm + PERIOD_TICKS * periods);
  const running = seconds();
  const delivered = simulation.net.counts.delivered - before;
  const peak = process.resourceUsage().maxRSS;
  return {
    eventsPerSecond: (delivered + periods * nodes) / running,
    bytesPerNode: (peak * 1024) / nodes,
    ownBytesPerNode: ((peak - bare) * 1024) / nodes,
    startNsPerNode: (starting * 1e9) / nodes,
    deviationLeft: deviation(simulation, nodes) / first,
  };
}

/** The mean absolute deviation of the nodes' values. */
function deviation(simulation: Kernel, nodes: number): number {
  const values = Float64Array.from(
    { length: nodes },
    (_, i) => simulation.inspect(i + 1) as number,
  );
  const mean = values.reduce((sum, value) => sum + value, 0) / nodes;
  return values.reduce((sum, value) => sum + Math.abs(value - mean), 0) / nodes;
}
