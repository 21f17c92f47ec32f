/** `make bench-overload`: overloads real and simulated clusters. docs/internals/benchmarks.md describes the method. */

import { join } from 'node:path';
import { formatNumber, printHeader, printRow } from '../../report';
import { Processes } from '../processes';
import { isAvailable, WITH_PEERS } from '../systems';
import { measure } from './measure';
import { PERIODS, type Successes } from './plan';
import { predict } from './predict';

async function main(): Promise<void> {
  const systems = WITH_PEERS.filter(({ name }) => ['ringsim', 'etcd'].includes(name)).filter(
    isAvailable,
  );
  const results: Successes[] = [];
  for (const system of systems) {
    console.error(`Measuring ${system.name}`);
    const processes = new Processes();
    // A node that the CPU limit has stopped would not react to Ctrl-C.
    const interrupt = () => void processes.end().finally(() => process.exit(1));
    process.once('SIGINT', interrupt).once('SIGTERM', interrupt);
    results.push(await measure(system, processes).finally(() => processes.end()));
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
  }
  console.error('Simulating ringsim');
  results.unshift(predict(results[0]!.rate, join(__dirname, 'bench-overload.yaml')));
  printHeader(['Period', 'Simulator', ...systems.map(({ name }) => name)]);
  printRow(['Usual rate, requests/s', ...results.map(({ rate }) => formatNumber(rate))]);
  for (const [i, { name }] of PERIODS.entries())
    printRow([name, ...results.map((result) => result.describe(i))]);
}

main().catch((error: unknown) => {
  console.error((error as Error).message);
  process.exitCode = 1;
});
