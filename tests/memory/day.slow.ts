/** A day of virtual time: what a run keeps does not grow with its length. */

import { Application } from '../../src/experiment/application';
import { OperationCounter } from '../../src/analysis/measures/operation-counts';
import { RunChecks } from '../../src/analysis/checks/run-checks';
import { RunEvaluator } from '../../src/experiment/run-evaluator';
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

/** What nodes remember within bounds, such as the replies to their last requests, has filled up by then. */
const EARLY = 8 * HOUR;
/** The folds remember 10,000 writes of unknown end each, which fill up in the course of the day. */
const SLACK_BYTES = 8_000_000;

test('24 hours of ten nodes and steady clients', () => {
  const seed = '1';
  const scenario = readYaml('day.yaml', Buffer.from(DAY)).scenarioFor(seed);
  const judge = new RunEvaluator(scenario);
  const checks = new RunChecks(scenario);
  const output = new CourseOutput(scenario, () => undefined);
  const sinks = [...judge.sinks, ...checks.sinks, new OperationCounter(), output];
  const application = new Application(scenario, seed, sinks);
  application.advanceTo(EARLY);
  const early = liveBytes();
  application.advanceTo(24 * HOUR);
  const late = liveBytes();
  expect(late - early).toBeLessThan(SLACK_BYTES);
  const run = application.run();
  expect(run.counts.events).toBeGreaterThan(40_000_000);
  expect(judge.finish(run).summary).toBe('met all 3 expectations');
}, 1_800_000);
