/**
 * The protocol of `plugins/averaging.js` directly on the kernel, which users cannot do. The
 * difference between the two is the cost of the plug-in interface.
 */

import type { Address } from '../src/host/base/address';
import { address, oneOf, unsigned } from '../src/host/base/fields';
import type { Host, Reactor, TimerKind } from '../src/host/host';
import { Catalog, type Message } from '../src/host/base/message';
import { Kernel } from '../src/simulation/kernel';
import { timed } from './cpu-time';
import { formatNumber, IS_QUICK } from './report';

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

class Averaging implements Reactor {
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

export function kernelAveraging(nodes: number): string {
  const simulation = new Kernel({
    seed: 'averaging',
    network: {
      delay: { distribution: 'uniform', minTicks: 10, maxTicks: 50 },
      maxMessageBytes: 1400,
      maxInFlight: nodes,
    },
    disk: { latencyTicks: 0, maxRecords: 0 },
    reactor: { messages, events, create: (host) => new Averaging(host, nodes) },
    nodes,
    nodeOrder: 'arrival',
  });
  for (let node = 1; node <= nodes; node++) simulation.start(node);
  const first = deviation(simulation, nodes);
  // Warm up the JIT, then measure at least four million events and three periods.
  const periodsOf = (exchanges: number) => (IS_QUICK ? 1 : Math.ceil(exchanges / nodes));
  const warm = PERIOD_TICKS * periodsOf(300_000);
  simulation.advance(warm);
  const before = simulation.net.counts.delivered;
  const periods = Math.max(3, periodsOf(1_500_000));
  const { seconds } = timed(() => {
    simulation.advance(warm + PERIOD_TICKS * periods);
  });
  const count = simulation.net.counts.delivered - before + periods * nodes;
  const peak = formatNumber(process.resourceUsage().maxRSS / 1024);
  if (deviation(simulation, nodes) > first / 2) throw new Error('The values did not converge.');
  return `${(count / seconds / 1e6).toPrecision(2)} M events/s, ${peak} MB`;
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
