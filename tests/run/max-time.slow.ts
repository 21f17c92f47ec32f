import { tempDirectoryPerTest } from '../support/cli-program';
import { writeProtocol } from './lonely-protocol';

const a = tempDirectoryPerTest();

/** Waiting uses no CPU time, so the limit on a handler never ends it. */
const BLOCK = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);';

test('--max-time names a seed that does not finish, and --resume begins with it', () => {
  const { here } = a;
  writeProtocol(here, `if (require('node:fs').existsSync('blocked')) ${BLOCK}`);
  here.write('blocked', '');
  const search = ['search', 'x.yaml', '--no-faults', '--seeds', '4..6', '--jobs', '1'];
  const cut = here.run(...search, '--max-time', '1s', '--out', 'found.json');
  expect(cut.stdout.replace(/\s+/g, ' ')).toContain(
    'Seed 4 did not finish. Stopped at the time limit, with 3 seeds left. To resume: ./Application search --resume found.json',
  );
  expect([cut.code, cut.stderr]).toEqual([3, '']);
  here.shell('rm blocked');
  const resumed = here.run('search', '--resume', 'found.json', '--no-shrink', '--json');
  expect(resumed.json()).toMatchObject({ runs: 3, seedsLeft: 0 });
  expect(resumed).toEqual(here.run(...search, '--no-shrink', '--json'));
});
