import { spawnSync } from 'node:child_process';
import { tempDirectoryPerTest } from '../../../support/cli-program';
import { scaledTrials } from '../../../support/trials';

const a = tempDirectoryPerTest();

/** A short log in the course's format, which has no trailing newline. */
const SHORT_LOG = `131

 1.0.0.0:0 [0] APP
 2.0.0.0:0 [0] Trying to join...
 1.0.0.0:0 [1] Node 2.0.0.0:0 joined at time 1
 2.0.0.0:0 [2] Node 1.0.0.0:0 joined at time 2
 2.0.0.0:0 [100] Node failed at time=100
 1.0.0.0:0 [121] Node 2.0.0.0:0 removed at time 121
 1.0.0.0:0 [150] READ OPERATION KEY: 07 VALUE: v at time: 150
 1.0.0.0:0 [152] coordinator: read fail at time 152, transID=1, key=07`;

test('stops reading when stdout is closed', () => {
  const { here } = a;
  const long = `{ yes ' 1.0.0.0:0 [7] APP' | head -n 2000000; echo $? >fed; }`;
  const shown = '(./Application log /dev/stdin; echo $? >code)';
  const { stdout, stderr } = here.shell(`${long} | ${shown} | head -2`);
  expect(stdout).toBe('Reading /dev/stdin\n   7  n1     APP\n');
  expect(stderr).toBe('');
  expect(here.read('code')).toBe('0\n');
  // The producer is killed by SIGPIPE. Exit code 0 would mean that all input was read.
  expect(here.read('fed')).not.toBe('0\n');
});

test('memory does not grow with the log', () => {
  const { here } = a;
  // At least 22 MB, which exceeds the heap limit.
  const blocks = scaledTrials(100);
  const block = Array.from({ length: 20_000 }, (_, i) => {
    return ` ${i % 256}.${(i >> 8) % 256}.${i % 7}.0:0 [${i}] Node ${i % 250}.0.1.0:0 joined at time 1`;
  });
  here.write('block', `${block.join('\n')}\n`);
  const many = `for i in $(seq ${blocks}); do cat block; done`;
  const limit = 'NODE_OPTIONS=--max-old-space-size=20';
  const { lastLine, stderr } = here.shell(`${many} | ${limit} ./Application log /dev/stdin`);
  expect(stderr).toBe('');
  expect(lastLine).toMatch(
    new RegExp(
      `^\\d+ of ${blocks * 20_000} lines shown, \\d+ collapsed \\(.*\\), \\d+ of these omitted`,
    ),
  );
});

const ESCAPE = '\u001b';

/** util-linux's `script` provides a pseudo-terminal. */
const hasTerminal = spawnSync('script', ['--version'], { encoding: 'utf8' }).stdout.includes(
  'util-linux',
);
const onTerminal = hasTerminal ? test : test.skip;

onTerminal('gives each node its own color on a terminal, unless NO_COLOR is set', () => {
  const { here } = a;
  here.write('dbg.log', SHORT_LOG);
  const command =
    'TERM=xterm-256color script -qec "./Application log dbg.log" /dev/null </dev/null';
  const colored = here.shell(command).stdout;
  const colors = [...colored.matchAll(new RegExp(`${ESCAPE}\\[(\\d+)m(n[12]) `, 'g'))];
  const first = new Map(colors.map(([, color, node]) => [node, color]));
  expect(colors).toHaveLength(7);
  for (const [, color, node] of colors) expect(first.get(node)).toBe(color);
  expect(first.get('n1')).not.toBe(first.get('n2'));
  expect(here.shell(`NO_COLOR=1 ${command}`).stdout).not.toContain(ESCAPE);
});
