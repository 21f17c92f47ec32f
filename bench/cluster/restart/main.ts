/** `make bench-restart`: restarts real and simulated nodes in turn. docs/internals/benchmarks.md describes the method. */

import { median, printHeader, printRow, ROUNDS, withRanges } from '../../report';
import { Processes } from '../processes';
import { measure, type Measurement } from './measure';
import { FIGURES } from './plan';
import { predict } from './predict';

const WAYS = { 'Waiting for `/healthz`': true, 'Without waiting': false };

async function main(): Promise<void> {
  const rows: string[][] = [];
  for (const [name, waits] of Object.entries(WAYS)) {
    console.error(name);
    const real: Measurement[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      const processes = new Processes();
      real.push(await measure(waits, processes).finally(() => processes.end()));
    }
    const startupMs = Math.round(median(real.flatMap((each) => each.startupMs)));
    const predicted = [0, startupMs].map((ms) => real.map((_, i) => predict(waits, ms, i + 1)));
    console.error(`A process took ${startupMs} ms to open its port.`);
    rows.push([`**${name}**`, '', '', '']);
    for (const [figure, describe] of Object.entries(FIGURES))
      rows.push([figure, ...[...predicted, real].map((each) => withRanges(each.map(describe)))]);
  }
  printHeader(['Figure', 'Simulator', 'Simulator, with startup time', 'Real nodes']);
  for (const row of rows) printRow(row);
}

main().catch((error: unknown) => {
  console.error((error as Error).message);
  process.exitCode = 1;
});
