/** Small servers and clients, and a search of them. */

import type { FaultKindName } from '../../src/common/fault-kinds';
import type { Scenario } from '../../src/scenario/model/scenario';
import { programLines } from '../../src/search/report/program-coverage';
import { ResultAccumulator } from '../../src/search/results/results';
import { client, server } from '../support/programs';
import { runSeedSync } from '../support/run-seed';

export const seedsTo = (count: number) => Array.from({ length: count }, (_, i) => String(i + 1));

/** Stops at the first failure. */
export function search(scenario: Scenario, seeds: number, kinds?: FaultKindName[]) {
  const found = new ResultAccumulator();
  for (const seed of seedsTo(seeds)) {
    const { result } = runSeedSync({ scenario, seed }, kinds ?? 'survivable');
    found.add(Number(seed), result);
    if (result.failure !== undefined) break;
  }
  const results = found.results();
  return { ...results, failure: results.failures[0]?.reason, lines: programLines(results) };
}

export const serving = (code: string, name = 'store', copies = 1) =>
  server(
    `import fs from 'node:fs'; import http from 'node:http';
http.createServer(async (request, response) => { ${code} }).listen(80);`,
    { name, ...(copies > 1 && { copies }) },
  );

/** Makes a request every 500 ms. */
export const working = (seconds: number, request = `call('store').catch(() => {})`) =>
  client(`await withFaults(async () => {
  for (let i = 0; i < ${2 * seconds}; i++) await Promise.all([${request}, sleep(500)]);
});
assert.ok(true);`);
