/** Ctrl-C in each command that drives runs. The plug-in sends the signal, which fixes its timing. */

import { tempDirectoryPerTest } from '../support/cli-program';
import { ENDLESS_LOOP, writeProtocol } from './lonely-protocol';

const a = tempDirectoryPerTest();

const INTERRUPT = "process.kill(process.pid, 'SIGINT');";
const INPUTS = ['p.js', 'x.yaml'];
const SHRUNK = ['shrunk.html', 'shrunk.svg', 'shrunk.test.js', 'shrunk.txt', 'shrunk.yaml'];
const COMPARE = 'compare x.yaml --vary cluster.nodes=4,5 --seeds 2';

/** A shell reports 130 both for that exit code and for a process that the signal killed. */
function interrupted(command: string, stderr = '') {
  const result = a.here.shell(`'${process.execPath}' ./Application ${command}; exit $?`);
  expect([result.code, result.stderr]).toEqual([130, stderr]);
  return result;
}

describe('inside an endless handler', () => {
  beforeEach(() => {
    writeProtocol(a.here, INTERRUPT + ENDLESS_LOOP);
  });

  test.each([
    ['run x.yaml', 'x: 4 nodes, custom protocol lonely, seed 1\n'],
    ['explain x.yaml --svg x.svg', ''],
    ['view x.yaml --out x.html', ''],
  ])('%s ends at once and leaves no file', (command, stdout) => {
    expect(interrupted(command).stdout).toBe(stdout);
    expect(a.here.list()).toEqual(INPUTS);
  });

  test.each([
    ['run x.yaml --seeds 4', 'x: 4 seeds, 1 to 4; no logs are written\n'],
    [`${COMPARE} --jobs 1 --svg x.svg`, ''],
    [`${COMPARE} --jobs 2`, ''],
    ['conformance --protocol p.js --case join --seeds 4 --json', ''],
  ])('%s says that no run has finished, and leaves no file', (command, stdout) => {
    expect(interrupted(command, 'Interrupted after 0 of 4 runs.\n').stdout).toBe(stdout);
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

describe('during a later run', () => {
  const interruptRun = (number: number, code = INTERRUPT + ENDLESS_LOOP) => {
    writeProtocol(
      a.here,
      `if ((globalThis.runs = (globalThis.runs ?? 0) + 1) === ${number}) { ${code} }`,
    );
  };
  const compare = 'compare x.yaml --vary cluster.nodes=4,5 --jobs 1 --csv';

  test('compare reports the seeds with which every combination has run', () => {
    interruptRun(6);
    const { stdout } = interrupted(
      `${compare} --seeds 9 --svg x.svg`,
      'Interrupted after 5 of 18 runs.\n',
    );
    expect(stdout).toBe(a.here.run(...`${compare} --seeds 2`.split(' ')).stdout);
    expect(a.here.list()).toContain('x.svg');
  });

  test('compare reports the first combinations if no seed is complete', () => {
    interruptRun(2);
    const command = 'compare x.yaml --vary cluster.nodes=4,5 --jobs 1 --svg x.svg';
    const { lastLine } = interrupted(command, 'Interrupted after 1 of 40 runs.\n');
    expect(lastLine).toMatch(/^1 of 1 runs failed.* cluster.nodes=4 --seeds 1..1/);
    expect(a.here.list()).toEqual(INPUTS);
  });

  test('run --seeds reports the finished runs', () => {
    interruptRun(3);
    const { lastLine } = interrupted('run x.yaml --seeds 9', 'Interrupted after 2 of 9 runs.\n');
    expect(lastLine).toMatch(/^2 of 2 runs failed/);
  });

  test('conformance reports the finished runs', () => {
    interruptRun(3);
    const command = 'conformance --protocol p.js --case join --seeds 9 --json';
    const { stdout } = interrupted(command, 'Interrupted after 2 of 9 runs.\n');
    expect(JSON.parse(stdout)).toMatchObject({
      cases: [{ name: 'join', runs: 2, result: 'fail' }],
    });
  });

  test('run omits the explanation, prints the verdict and starts no other scenario', () => {
    interruptRun(2, INTERRUPT);
    const { stdout, lastLine } = interrupted('run x.yaml x.yaml');
    expect(lastLine).toContain('Replay: ');
    expect(stdout.match(/seed 1\n\nvirtual time/g)).toHaveLength(1);
  });
});

test('shrink stops within a long run, and starts no other', () => {
  // Its third run is the first one of the shrinker. The signal comes long before its end.
  const tick = `let count = 0;
    const tick = () => {
      if (isThird && ++count === 100) ${INTERRUPT}
      if (globalThis.runs > 3 || count > 10_000) process.exit(9);
      host.setTimer(1, tick);
    };`;
  writeProtocol(
    a.here,
    `const isThird = (globalThis.runs = (globalThis.runs ?? 0) + 1) === 3; ${tick} tick();`,
  );
  a.here.write('x.yaml', a.here.read('x.yaml').replace('3s', '30s'));
  expect(interrupted('shrink x.yaml --jobs 1').stdout).toContain(
    'Interrupted: the scenario still has',
  );
  expect(a.here.list('shrunk')).toEqual(['shrunk.test.js', 'shrunk.yaml']);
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
