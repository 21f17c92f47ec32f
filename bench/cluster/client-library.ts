/** `make bench-client`: compares the client library with ioredis. docs/internals/benchmarks.md describes the method. */

import { Redis } from 'ioredis';
import { connect } from '../../src/client';
import { Processes } from './processes';
import { median, printRow } from './report';
import { HOST, startRingsim } from './systems';

const KEYS = 10_000;
const VALUE = 'v'.repeat(100);
const ROUNDS = 7;
const ROUND_MS = 600;
const WARM_UP_MS = 5_000;

interface Contender {
  get(key: string): Promise<string | null | undefined>;
  put(key: string, value: string): Promise<unknown>;
}

interface Load {
  readonly name: string;
  readonly reads: number;
  readonly callers: number;
}

const LOADS: Load[] = Object.entries({ get: 1, put: 0, mixed: 0.5 }).flatMap(([name, reads]) =>
  [1, 16, 64].map((callers) => ({ name: `${name}, ${callers}`, reads, callers })),
);

/** Returns the operations per second, and the CPU time per operation of the client and all nodes. */
async function measure(contender: Contender, load: Load, ms: number, nodes: Processes) {
  const cpuUs = () => nodes.cpuTimeUs() + process.cpuUsage().user + process.cpuUsage().system;
  const [start, startCpuUs] = [performance.now(), cpuUs()];
  let operations = 0;
  const caller = async () => {
    for (; performance.now() - start < ms; operations++) {
      const key = `key${Math.floor(Math.random() * KEYS)}`;
      if (Math.random() >= load.reads) await contender.put(key, VALUE);
      else if ((await contender.get(key)) !== VALUE) throw new Error(`${key} has a wrong value`);
    }
  };
  await Promise.all(Array.from({ length: load.callers }, caller));
  const rate = (1000 * operations) / (performance.now() - start);
  return { rate, cpuUs: (cpuUs() - startCpuUs) / operations };
}

async function compare(contenders: readonly Contender[], nodes: Processes): Promise<void> {
  for (let key = 0; key < KEYS; key += 100)
    await Promise.all(
      Array.from({ length: 100 }, (_, i) => contenders[0]!.put(`key${key + i}`, VALUE)),
    );
  for (const contender of contenders) await measure(contender, LOADS.at(-1)!, WARM_UP_MS, nodes);
  const columns = ['Load, callers', 'Library, ops/s', 'ioredis, ops/s', 'Ratio', 'CPU, µs/op'];
  printRow(columns);
  printRow(columns.map(() => '---'));
  for (const load of LOADS) {
    const results = contenders.map(() => new Array<{ rate: number; cpuUs: number }>());
    for (let round = 0; round < ROUNDS; round++) {
      for (const i of round % 2 === 0 ? [0, 1] : [1, 0])
        results[i]!.push(await measure(contenders[i]!, load, ROUND_MS, nodes));
    }
    const medians = (figure: 'rate' | 'cpuUs') =>
      results.map((rounds) =>
        Math.round(median(rounds.map((one) => one[figure]))).toLocaleString('en-US'),
      );
    const ratio = median(results[0]!.map(({ rate }, round) => rate / results[1]![round]!.rate));
    printRow([load.name, ...medians('rate'), ratio.toFixed(2), medians('cpuUs').join('/')]);
  }
}

async function main(): Promise<void> {
  const nodes = new Processes();
  try {
    const [port] = await startRingsim(nodes, 'always');
    const library = await connect(`${HOST}:${port}`);
    const redis = new Redis(port!, HOST);
    const ioredis: Contender = {
      get: (key) => redis.get(key),
      put: (key, value) => redis.set(key, value),
    };
    await compare([library, ioredis], nodes).finally(() => {
      library.close();
      redis.disconnect();
    });
  } finally {
    await nodes.end();
  }
}

main().catch((error: unknown) => {
  console.error((error as Error).message);
  process.exitCode = 1;
});
