/** Prints the explorer's steps per second for SCENARIO, as a program or as a test file. */

import { Session } from 'node:inspector';
import { readScenarioFile } from '../../src/inputs/load-scenario';
import { Explorer } from '../../src/search/order/explorer';
import { scheduleSourceOf } from '../../src/search/order/schedule-source';
import { withLeakGuard } from '../../src/simulation/leak-guard';
import { timed } from '../cpu-time';

const { SCENARIO = '', STEPS, JEST_WORKER_ID } = process.env;
/** A plug-in's files and packages have a URL. An async one's are compiled into one program. */
const USER_CODE = /^ringsim-program$|^file:.*(?<!measure)\.[cm]?[jt]s(\?compiled)?$/;

/** Returns the share of the profiler's samples that are in the plug-in or its packages. */
function userShareOf(work: () => void): number {
  const session = new Session();
  let share = 0;
  session.connect();
  session.post('Profiler.enable');
  session.post('Profiler.start');
  work();
  // A session with its own thread answers at once.
  session.post('Profiler.stop', (_, { profile: { nodes, samples = [] } }) => {
    // Some frames of a compiled program lack its URL, but not its script's ID.
    const named = nodes.filter(({ callFrame }) => USER_CODE.test(callFrame.url));
    const scripts = new Set(named.map(({ callFrame }) => callFrame.scriptId));
    const own = nodes.filter(({ callFrame }) => scripts.has(callFrame.scriptId));
    const ids = new Set(own.map(({ id }) => id));
    share = samples.filter((id) => ids.has(id)).length / samples.length;
  });
  return share;
}

function printSpeed(): void {
  const scenario = readScenarioFile(SCENARIO, undefined).scenarioFor('1');
  const source = scheduleSourceOf({ scenario, seed: '1' }, 'survivable')!;
  const explorer = new Explorer(source.scenario, '1', source);
  const explore = () => {
    const start = explorer.steps;
    // A search also runs the explorer inside the guard, which prepares Jest's globals once.
    withLeakGuard(() => {
      while (explorer.steps < start + Number(STEPS))
        if (explorer.explore()) throw new Error(`${SCENARIO} failed`);
    });
    return explorer.steps - start;
  };
  // This warms up the JIT compiler.
  explore();
  const { result: steps, seconds } = timed(explore);
  const speed = Number((steps / seconds).toPrecision(2)).toLocaleString('en-US');
  const share = JEST_WORKER_ID ? '' : ` | ${Math.round(100 * userShareOf(explore))}%`;
  process.stdout.write(speed + share);
}

if (JEST_WORKER_ID === undefined) printSpeed();
else test(SCENARIO, printSpeed);
