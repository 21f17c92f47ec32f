import { Prefetcher } from '../../src/simulation/prefetch';
import { constant, PING, scripted, simulation } from '../support/toy-protocol';

const NODES = 6000;

/** Every node sends to its neighbor for ten ticks, so the pending events exceed the CPU cache. */
function run() {
  const reactor = scripted({
    start: (host) => {
      host.setTimer(1 + host.random.below(3), PING);
    },
    timer: (host, _kind, round) => {
      const ping = { kind: 'ping', number: round };
      host.send(1 + (host.self % NODES), ping);
      if (round < 10) host.setTimer(1, PING, round + 1);
    },
    message: () => true,
  });
  const world = simulation(reactor, {
    nodes: NODES,
    network: { delay: constant(2), maxInFlight: NODES * 10 },
  });
  for (let node = 1; node <= NODES; node++) world.start(node);
  world.crash(7);
  world.advance(30);
  return world;
}

test('prefetching does not change the run', () => {
  const prefetched = run();
  const { seen } = (prefetched as unknown as { prefetcher: Prefetcher }).prefetcher;
  expect(seen).toBeGreaterThan(0);
  const step = jest.spyOn(Prefetcher.prototype, 'step').mockReturnValue();
  const plain = run();
  step.mockRestore();
  expect(plain.net.counts.delivered).toBeGreaterThan(50_000);
  expect(prefetched.log.fingerprint.toString()).toBe(plain.log.fingerprint.toString());
});
