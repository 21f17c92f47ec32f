/** Measures a converged SWIM cluster without faults, over one simulated minute. */

import { createApplication } from '../src/application/create-application';
import { cluster } from '../src/scenario/builder/cluster';
import { timed } from './cpu-time';
import { formatNumber } from './report';

/** A cluster up to this size finishes so soon that it needs a warm-up run. */
const WARM_UP_NODES = 10_000;

function eventsPerSecond(nodes: number): number {
  const scenario = cluster({
    nodes,
    start: 'converged',
    durationTicks: 60_000,
    tickMicros: 1000,
    membership: { protocol: 'swim', introducers: [1, 2, 3] },
    network: {
      delay: { distribution: 'uniform', minTicks: 1, maxTicks: 5 },
      maxInFlight: 10_000_000,
    },
  });
  const application = createApplication(scenario, '0');
  const { log, net } = application.kernel;
  // Once the nodes have started, every other event is a delivery or a timer.
  const events = () => log.count - net.counts.sent;
  application.advanceTo(1);
  const before = events();
  const { seconds } = timed(() => application.advance());
  return (events() - before) / seconds;
}

export function swim(nodes: number): string {
  if (nodes <= WARM_UP_NODES) eventsPerSecond(nodes);
  const millions = (eventsPerSecond(nodes) / 1e6).toPrecision(2);
  return `${millions} M events/s, ${formatNumber(process.resourceUsage().maxRSS / 1024)} MB`;
}
