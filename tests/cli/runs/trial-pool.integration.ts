/** Worker threads need the bundle, so these tests spawn the commands. */

import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { ROOT, tempDirectoryPerTest } from '../../support/cli-program';
import { WEAK } from '../../support/weak-store';

const a = tempDirectoryPerTest();

const OF_STORE = 'x.yaml --seed 3 --fault-kinds partition,pause,restart';
const ON_ONE_CORE = 'taskset -c "$(taskset -cp $$ | grep -oE \'[0-9]+$\')"';
/** Creates the file `answered` when a worker thread has returned more than its first, unused trial. */
const SPY = `const { Worker } = require('node:worker_threads');
const { emit } = Worker.prototype;
let trials = 0;
Worker.prototype.emit = function (name, answer) {
  if (name === 'message' && answer?.trial && ++trials === require('node:os').availableParallelism())
    require('node:fs').writeFileSync('answered', '');
  return emit.apply(this, arguments);
};`;

/** Returns the output of a command, which must be the same on one core. */
function outputOf(command: string): string {
  a.here.write('x.yaml', WEAK);
  a.here.write('spy.cjs', SPY);
  const outputWith = (prefix: string) =>
    a.here.shell(`${prefix} '${process.execPath}' -r ./spy.cjs ./Application ${command}`).stdout;
  const onAll = outputWith('');
  expect(outputWith(ON_ONE_CORE)).toBe(onAll);
  return onAll;
}

test.each([
  ['explain', 'Cause'],
  ['shrink', 'Done: reduced'],
])('one core and all cores give the same result of %s', (name, result) => {
  expect(outputOf(`${name} ${OF_STORE}`)).toContain(result);
});

// Only this case lasts so much longer than the start of a thread that the thread must take part.
test('worker threads help to shrink an application, with the same result', () => {
  const file = join(ROOT, 'examples/apps/rate-limit/bug.yaml');
  expect(outputOf(`shrink '${file}' --faults`)).toContain('Done: reduced');
  expect(existsSync(a.here.at('answered'))).toBe(availableParallelism() > 1);
});
