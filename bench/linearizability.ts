/** Measures the linearizability check on simulated histories of about 100,000 operations. */

import { LinearizableCheck } from '../src/analysis/checks/store/linearizable';
import { createApplication } from '../src/application/create-application';
import { readYaml } from '../src/scenario/formats/yaml/read';
import { timed } from './cpu-time';
import { IS_QUICK } from './report';

const scenarioText = (keys: number) => `duration: ${IS_QUICK ? 2 : 106}s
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

export function linearizability(keys: number): string {
  const scenario = readYaml('bench.yaml', Buffer.from(scenarioText(keys))).scenarioFor('1');
  const check = new LinearizableCheck(scenario, {});
  createApplication(scenario, '1', [check.recorder]).advance();
  const { result, seconds } = timed(() => check.verdict());
  if (result.verdict !== 'pass') throw new Error(result.reason);
  return `${seconds.toPrecision(2)} s`;
}
