/** Measures the linearizability check on simulated histories of about 100,000 operations. */

import { LinearizableCheck } from '../src/analysis/checks/store/linearizable';
import { Application } from '../src/experiment/application';
import { readYaml } from '../src/scenario/formats/yaml/read';
import { inChild } from './child';

const scenarioText = (keys: string) => `duration: 106s
cluster: { nodes: 5, preset: production }
network: { loss: 1%, latency: { distribution: exponential, floor: 1ms, mean: 3ms } }
workload:
  clients: 20
  from: 1s
  ratePerClient: 50/s
  keys: ${keys}
  mix: { read: 50%, put: 35%, delete: 15% }
  timeout: 1s
  retries: 0
`;

export function linearizabilityChild([keys]: readonly string[]): string {
  const scenario = readYaml('bench.yaml', Buffer.from(scenarioText(keys!))).scenarioFor('1');
  const check = new LinearizableCheck(scenario, {});
  new Application(scenario, '1', [check.recorder]).advance();
  const before = process.resourceUsage();
  const { verdict } = check.verdict();
  const after = process.resourceUsage();
  const micros =
    after.userCPUTime + after.systemCPUTime - before.userCPUTime - before.systemCPUTime;
  const operations = check.history.operations();
  const unknown = operations.filter(({ completedAt }) => completedAt === undefined).length;
  const memory = `peak ${before.maxRSS >> 10} MB before the check and ${after.maxRSS >> 10} MB after`;
  return `${verdict}, ${operations.length} operations (${unknown} unknown), ${Math.round(micros / 1000)} ms of CPU time, ${memory}`;
}

export function printLinearizability(): void {
  for (const flags of [[], ['--max-old-space-size=160']]) {
    for (const keys of ['1', '100']) {
      const what = ['linearizable', `keys: ${keys}`, ...flags].join(', ');
      const figure = inChild('linearizability', [keys], flags) as string;
      process.stdout.write(`${what}: ${figure}; target: 2 s and 300 MB\n`);
    }
  }
}
