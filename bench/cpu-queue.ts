/** The cost of an event with `cluster.cpu`, relative to the same scenario without it. */

import { createApplication } from '../src/application/create-application';
import { readYaml } from '../src/scenario/formats/yaml/read';
import { timed } from './cpu-time';
import { IS_QUICK, median } from './report';

const SLICES = IS_QUICK ? 1 : 20;
const SLICE_EVENTS = IS_QUICK ? 1000 : 50_000;

/** The clients saturate the nodes in a closed loop, so their number sets the length of the queues. */
export function cpuQueue(clients: number): string {
  const [limited, unlimited] = ['cpu: { perMessage: 200us, perKilobyte: 5us }', ''].map((cpu) => {
    const text = `duration: 3600s
cluster: { nodes: 3, membership: swim, replication: { timeout: 5s }, ${cpu} }
workload: { clients: ${clients}, thinkTime: 1ms, timeout: 10s, keys: 100 }`;
    const application = createApplication(
      readYaml('cpu.yaml', Buffer.from(text)).scenarioFor('1'),
      '1',
    );
    return () => timed(() => application.advance(SLICE_EVENTS)).seconds;
  });
  // Alternating slices see the same load on the machine, and the median ignores the warm-up.
  const ratios = Array.from({ length: SLICES }, () => limited!() / unlimited!());
  return `${median(ratios).toFixed(2)} times the cost without it`;
}
