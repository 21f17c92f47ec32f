/** `make bench-failover`: measures real nodes behind bad links. docs/internals/benchmarks.md describes the method. */

import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { RespClient } from '../../../src/server/client/resp-client';
import { selectBase } from '../../compare/builds';
import { formatNumber, IS_QUICK, printHeader, printRow, ROUNDS, withRanges } from '../../report';
import { freePorts, listens, Processes, until } from '../processes';
import { HOST } from '../systems';
import { type LinkProxy, startProxy } from './link-proxy';

interface Case {
  readonly keys: number;
  /** The delay of a link in the layout of the cluster. A case that has one also has zones. */
  readonly distanceMs?: (from: number, to: number) => number;
  /** The delay that a fault of node 1 adds. That node then gets no clients. */
  readonly faultMs?: (from: number, to: number) => number;
}

const NODES = [1, 2, 3, 4, 5];
const zoneOf = (node: number) => 'abbcc'.charAt(node - 1);
const isBetween = (a: number, b: number, one: number, others: readonly number[]) =>
  (a === one && others.includes(b)) || (b === one && others.includes(a));
const zones = (from: number, to: number) => (zoneOf(from) === zoneOf(to) ? 0 : 20);

const CASES: Readonly<Record<string, Case>> = {
  'Slow node': { keys: 1000, faultMs: (from) => (from === 1 ? 400 : 0) },
  'Partial partition': {
    keys: 1000,
    faultMs: (from, to) => (isBetween(from, to, 1, [3, 4]) ? Infinity : 0),
  },
  'Hot key': { keys: 1 },
  'Distant zones': { keys: 1000, distanceMs: zones },
  'One far zone, five keys': {
    keys: 5,
    distanceMs: (from, to) => (isBetween(from, to, 1, NODES) ? 60 : 0),
  },
};
const CLIENTS_PER_NODE = 2;
const WARM_UP_MS = IS_QUICK ? 100 : 2_000;
const MEASURED_MS = IS_QUICK ? 300 : 6_000;

/** Returns the latencies of increments in milliseconds, sorted. A failed one counts as infinite. */
async function drive(clients: readonly RespClient[], keys: number, ms: number): Promise<number[]> {
  const latencies: number[] = [];
  const endsAt = performance.now() + ms;
  const run = async (client: RespClient) => {
    for (let start; (start = performance.now()) < endsAt;) {
      const { isError } = await client.send('INCR', `key${Math.floor(Math.random() * keys)}`);
      latencies.push(isError ? Infinity : performance.now() - start);
    }
  };
  await Promise.all(clients.map(run));
  return latencies.sort((a, b) => a - b);
}

async function measure(build: string, { keys, distanceMs, faultMs }: Case): Promise<number[]> {
  const processes = new Processes();
  const opened: (LinkProxy | RespClient)[] = [];
  let isFaulty = false;
  try {
    const ports = await freePorts(NODES.length);
    const addresses: string[] = [];
    for (const [i, node] of NODES.entries()) {
      const proxy = await startProxy(
        ports[i]!,
        (from) => (isFaulty ? faultMs?.(from, node) : undefined) ?? distanceMs?.(from, node) ?? 0,
      );
      opened.push(proxy);
      addresses.push(`${HOST}:${proxy.port}`);
    }
    for (const [i, node] of NODES.entries())
      processes.start(process.execPath, [
        ...[join(build, 'dist/ringsim.js'), 'serve', '--node-id', `node${node}`],
        ...['--host', HOST, '--port', String(ports[i]), '--advertise', addresses[i]!],
        ...['--data-dir', processes.directory(`data ${node}`)],
        ...['--join', addresses.join(), '--bootstrap-expect', String(NODES.length)],
        ...(distanceMs === undefined ? [] : ['--zone', zoneOf(node)]),
      ]);
    const clients: RespClient[] = [];
    for (const port of faultMs === undefined ? ports : ports.slice(1)) {
      await listens(port);
      for (let i = 0; i < CLIENTS_PER_NODE; i++)
        clients.push(await RespClient.connect({ host: HOST, port }, {}, false));
    }
    opened.push(...clients);
    for (const client of clients)
      await until('the cluster', async () => !(await client.send('INCR', 'ready')).isError);
    await drive(clients, keys, WARM_UP_MS);
    isFaulty = true;
    // The membership protocol gets time to notice whatever it can.
    if (faultMs !== undefined) await sleep(WARM_UP_MS);
    return await drive(clients, keys, MEASURED_MS);
  } finally {
    for (const each of opened) each.close();
    await processes.end();
  }
}

function figuresOf(rounds: readonly (readonly number[])[]): string[] {
  const rangeOf = (of: (latencies: readonly number[]) => number) =>
    withRanges(rounds.map((latencies) => formatNumber(of(latencies), 0)));
  const percentile = (share: number) => rangeOf((all) => all[Math.floor(share * all.length)]!);
  return [
    rangeOf(({ length }) => (1000 * length) / MEASURED_MS),
    percentile(0.5),
    percentile(0.99),
  ];
}

async function main(): Promise<void> {
  const { BASE = '' } = process.env;
  const builds = new Map([['this', join(__dirname, '..')]]);
  if (BASE !== '') builds.set(BASE, selectBase(BASE).build);
  printHeader(['Case', 'Build', 'Writes per second', 'p50, ms', 'p99, ms']);
  for (const [name, each] of Object.entries(CASES)) {
    const results = new Map([...builds.keys()].map((label) => [label, new Array<number[]>()]));
    const order = [...builds];
    for (let round = 0; round < ROUNDS; round++, order.reverse())
      for (const [label, build] of order) results.get(label)!.push(await measure(build, each));
    for (const [label, rounds] of results) printRow([name, label, ...figuresOf(rounds)]);
  }
}

main().catch((error: unknown) => {
  console.error((error as Error).message);
  process.exitCode = 1;
});
