/** Simulates 24 hours to verify that memory use does not grow with the length of a run. */

import { createApplication } from '../../src/application/create-application';
import { OperationCounter } from '../../src/analysis/measures/operation-counts';
import { RunChecks } from '../../src/analysis/checks/run-checks';
import { RunEvaluator } from '../../src/run/run-evaluator';
import { CourseOutput } from '../../src/course/course-output';
import { readYaml } from '../../src/scenario/formats/yaml/read';
import { liveBytes } from '../support/heap';

const HOUR = 3_600_000;
const DAY = `
name: a day of steady clients
duration: 24h
cluster: { nodes: 10, membership: heartbeat, replication: { n: 3, r: 2, w: 2 } }
network: { latency: { distribution: exponential, floor: 1ms, mean: 5ms }, loss: 1% }
workload:
  { clients: 10, ratePerClient: 2/s, keys: 20, mix: { read: 50%, update: 40%, delete: 10% } }
expect:
  - viewsAgree
  - acknowledgedWritesSurvive
  - deletesStayDeleted
`;

/** By this time, bounded caches such as the reply cache are full. */
const EARLY = 8 * HOUR;
/** Each tracker retains up to 10,000 writes with unknown outcomes, and fills up during the day. */
const SLACK_BYTES = 8_000_000;

test('memory stays bounded over 24 hours with ten nodes and a steady workload', () => {
  const seed = '1';
  const scenario = readYaml('day.yaml', Buffer.from(DAY)).scenarioFor(seed);
  const judge = new RunEvaluator(scenario);
  const checks = new RunChecks(scenario);
  const output = new CourseOutput(scenario, () => undefined);
  const sinks = [...judge.sinks, ...checks.sinks, new OperationCounter(), output];
  const application = createApplication(scenario, seed, sinks);
  application.advanceTo(EARLY);
  const early = liveBytes();
  application.advanceTo(24 * HOUR);
  const late = liveBytes();
  expect(late - early).toBeLessThan(SLACK_BYTES);
  const run = application.run();
  expect(run.counts.events).toBeGreaterThan(40_000_000);
  expect(judge.finish(run).summary).toBe('met all 3 expectations');
}, 1_800_000);
