import '../../src/jest';
import { cluster, simulation } from '../../src/index';
import { messageOf } from '../support/observations';

test.each([
  [{ tickMicros: 1000 }, ['within 2 ms', 'at 100 ms', ' ms)', 'seed 1, 1.5 s']],
  [{}, ['within 2 ticks', 'at tick 100', '(tick 1', 'seed 1, tick 1500']],
])('matcher messages use the time unit of a scenario with %j', (unit, texts) => {
  const scenario = cluster({ nodes: 3, durationTicks: 1500, ...unit });
  const running = simulation(scenario, { seed: '1' }).runUntil(100);
  running.crash('n2');
  const message = messageOf(() => {
    expect(running.finish()).toHaveRemoved('n2', { within: 2 });
  });
  for (const text of texts) expect(message).toContain(text);
});
