/** A stepped test is a scenario, and only its operations and faults decide its run. */

import * as fc from 'fast-check';
import { saveRun, simulation } from '../../../src/index';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';
import { scaledTrials } from '../../support/trials';
import { Caller, calls, CLUSTERS } from './random-calls';

const a = tempDirectoryPerTest();

test.each(Object.entries(CLUSTERS))('random calls with %s', async (_, build) => {
  const scenario = build();
  const property = fc.property(calls, fc.nat(1000), async (list, seed) => {
    const sim = simulation(scenario, { seed }).runUntil(60);
    const caller = new Caller(sim);
    const times = list.map((call) => {
      const { now } = sim;
      caller.make(call);
      caller.look();
      return now;
    });
    const run = sim.finishSilently();

    const blind = simulation(scenario, { seed });
    const other = new Caller(blind);
    for (const [i, call] of list.entries()) {
      blind.runUntil(times[i]!);
      if (!('ticks' in call)) other.make(call);
    }
    expect(blind.finishSilently().fingerprint).toBe(run.fingerprint);

    for (const operation of run.operations.filter(
      ({ completedAt, id }) => completedAt && id.startsWith('step'),
    ))
      expect(sim.result(operation.id)).toEqual(operation);

    saveRun(run, a.here.at('saved'));
    const { stdout, stderr } = await runCli(a.here, 'replay', 'saved');
    expect(stderr + stdout).toContain(`fingerprint ${run.fingerprint}\nThe replay is identical`);
  });
  await fc.assert(property, { numRuns: scaledTrials(40, 3), endOnFailure: true });
});

test('the commands view and explain accept a saved test', async () => {
  const sim = simulation(CLUSTERS['production']!()).runUntil('2s');
  sim.crash('n2');
  const crash = sim.runFor(1).events.where({ kind: 'crashed' })[0]!;
  const run = sim.finish();
  saveRun(run, a.here.at('saved'));
  const { stdout } = await runCli(a.here, 'explain', 'saved', '--event', String(crash.id));
  expect(stdout).toMatch(/n2 crashed.*step "step 1"/s);
  expect((await runCli(a.here, 'view', 'saved', '--out', 'page.html')).code).toBe(0);
  expect(a.here.read('page.html')).toContain(run.fingerprint);
});
