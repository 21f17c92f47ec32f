/** Stops nodes in turn under load, each as soon as the previous one is healthy again. */

import { deleteCommand, putCommand, readCommand } from '../../../src/hash-table/requests/command';
import { nodeName } from '../../../src/host/base/address';
import { SaturationMonitor } from '../../../src/node/cluster/saturation-monitor';
import { findHealthProblem } from '../../../src/node/cluster/health';
import { ProductionCluster } from '../../support/production-cluster';

const NODES = [1, 2, 3];
const KEYS = ['a', 'b', 'c', 'd', 'e'];
const COMMANDS = [readCommand, (key: string) => putCommand(key, 'v'), deleteCommand];
const RESTART_TICKS = [1, 50, 100, 200, 400];

afterEach(() => jest.restoreAllMocks());

/** Returns the outcome of each command, or `pending`. */
function restartInTurn(restartAfter: number): string[] {
  const cluster = new ProductionCluster({ nodes: 3, network: { latency: '1ms..4ms' } }).wait(3);
  const { application } = cluster;
  const isHealthy = (node: number) => {
    const active = cluster.active(node);
    if (active === undefined || active.drain.hasBegun) return false;
    return findHealthProblem(nodeName(node), active.status()) === undefined;
  };
  const outcomes: string[] = [];
  const submitToHealthyNodes = (step: number) => {
    const commandOn = COMMANDS[step % COMMANDS.length]!;
    for (const node of NODES.filter(isHealthy)) {
      const index = outcomes.push('pending') - 1;
      cluster.submit(node, commandOn(KEYS[step % KEYS.length]!), ({ outcome, reason }) => {
        outcomes[index] = `${outcome} ${reason}`.trim();
      });
    }
  };
  for (const node of NODES) {
    cluster.inject({ stop: { nodes: [node] }, restartAfter });
    for (let step = 0; !NODES.every(isHealthy); step++) {
      application.kernel.at(application.now + 1, 'application', () => {
        submitToHealthyNodes(step);
      });
      cluster.wait(0.01);
    }
  }
  cluster.wait(6);
  return outcomes;
}

// A congested node waits longer between its attempts, so they can meet different nodes' restarts.
test.each(['idle', 'congested'])('no command fails on nodes that are %s', (load) => {
  jest.spyOn(SaturationMonitor.prototype, 'onRound').mockImplementation(function (
    this: SaturationMonitor,
  ) {
    this.isCongested = load === 'congested';
  });
  expect([...new Set(RESTART_TICKS.flatMap(restartInTurn))]).toEqual(['ok']);
});
