/** Ctrl-C in each command that drives runs. The plug-in sends the signal, which fixes its timing. */

import { tempDirectoryPerTest } from '../support/cli-program';
import { ENDLESS_LOOP, writeProtocol } from './lonely-protocol';

const a = tempDirectoryPerTest();

const INTERRUPT = "process.kill(process.pid, 'SIGINT');";
const INPUTS = ['p.js', 'x.yaml'];
const SHRUNK = ['shrunk.html', 'shrunk.svg', 'shrunk.test.js', 'shrunk.txt', 'shrunk.yaml'];
const COMPARE = 'compare x.yaml --vary cluster.nodes=4,5 --seeds 2';

/** A shell reports 130 both for that exit code and for a process that the signal killed. */
function interrupted(command: string) {
  const result = a.here.shell(`'${process.execPath}' ./Application ${command}; exit $?`);
  expect([result.code, result.stderr]).toEqual([130, '']);
  return result;
}

describe('inside an endless handler', () => {
  beforeEach(() => {
    writeProtocol(a.here, INTERRUPT + ENDLESS_LOOP);
  });

  test.each([
    ['run x.yaml', 'x: 4 nodes, custom protocol lonely, seed 1\n'],
    ['run x.yaml --seeds 3', 'x: 3 seeds, 1 to 3; no logs are written\n'],
    ['explain x.yaml --svg x.svg', ''],
    ['view x.yaml --out x.html', ''],
    [`${COMPARE} --jobs 1`, ''],
    [`${COMPARE} --jobs 2`, ''],
  ])('%s ends at once and leaves no file', (command, stdout) => {
    expect(interrupted(command).stdout).toBe(stdout);
    expect(a.here.list()).toEqual(INPUTS);
  });

  test('shrink ends at once if it has not found the failure yet', () => {
    expect(interrupted('shrink x.yaml').lastLine).toMatch(/^Shrinking x: /);
    expect(a.here.list('shrunk')).toEqual([]);
  });

  test('search saves its state and says how to resume', () => {
    expect(interrupted('search x.yaml --no-faults --seeds 3 --jobs 1 --out found').lastLine).toBe(
      'No run completed. Interrupted with 3 seeds left. To resume: ./Application search --resume found/search.json',
    );
    expect(a.here.list('found')).toEqual(['search.json']);
  });
});

describe('during the first candidate with fewer nodes', () => {
  beforeEach(() => {
    writeProtocol(
      a.here,
      `if (peers < 3 && !globalThis.isSent) { globalThis.isSent = true; ${INTERRUPT} }`,
    );
  });

  test('shrink writes all files for the smallest scenario so far', () => {
    expect(interrupted('shrink x.yaml').stdout).toMatch(
      /\nInterrupted: reduced .* 4 nodes to [^]* 2\s+nodes\..* Rerun: \S+ run shrunk\/shrunk.yaml\n$/,
    );
    expect(a.here.list('shrunk')).toEqual(SHRUNK);
  });

  test('search does too, and finishes its report', () => {
    const { stdout, lastLine } = interrupted('search x.yaml --no-faults --seeds 1 --out found');
    expect(stdout).toContain('Shrink further: ./Application shrink found/1-viewsAgree/shrunk.yaml');
    expect(lastLine).toBe(
      '1 of 1 runs failed. Faults needed in the shrunk run: none. Rerun: ./Application search x.yaml --seeds 1..1 --no-faults',
    );
    expect(a.here.list('found')).toEqual(['1-viewsAgree', 'search.json']);
    expect(a.here.list('found', '1-viewsAgree')).toEqual(SHRUNK);
  });
});
