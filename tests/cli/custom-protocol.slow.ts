import { tempDirectoryPerTest } from '../support/cli-program';
import {
  BEATS,
  withPeriodStatement,
  BOOT_TRACKER,
  TRACKING_BOOTS,
} from '../support/custom-protocol';

const a = tempDirectoryPerTest();

test('an infinite loop in a custom protocol times out, and the error names the event', () => {
  a.here.write('mine.js', withPeriodStatement('for (;;);'));
  a.here.write('x.yaml', 'duration: 9s\ncluster: { nodes: 4, membership: beats }\n');
  const { code, stderr } = a.here.run('run', 'x.yaml', '--protocol', './mine.js', '--out', 'logs');
  expect(code).toBe(2);
  expect(stderr).toBe('./mine.js: timed out after 5 s, in event 5: n4 started, boot 1, tick 0\n');
  expect(a.here.list('logs')).toEqual([]);
});

test.each(['run x.yaml --no-logs', 'compare x.yaml --vary cluster.nodes=20,30 --seeds 4 --jobs 2'])(
  '%s resumes after being suspended for longer than the time limit',
  (command) => {
    a.here.write('mine.js', BEATS);
    a.here.write('x.yaml', 'duration: 1800s\ncluster: { nodes: 20, membership: beats }\n');
    const program = `${process.execPath} ./Application ${command} --protocol ./mine.js`;
    const stopped = 'sleep 1; kill -STOP $!; sleep 7; kill -CONT $!; wait $!';
    const { code, stderr } = a.here.shell(`${program} & ${stopped}`);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  },
);

test.each([
  'run x.yaml x.yaml --no-logs',
  'replay kept',
  'explain kept --check viewsAgree',
  'compare x.yaml --vary cluster.nodes=4,5 --seeds 4 --jobs 1',
  'compare x.yaml --vary cluster.nodes=4,5 --seeds 4 --jobs 2',
  'conformance --case join --seeds 3',
])('%s reloads the module for each run', (command) => {
  a.here.write('mine.js', TRACKING_BOOTS);
  a.here.write('lives.js', BOOT_TRACKER);
  a.here.write('x.yaml', 'duration: 9s\ncluster: { nodes: 4, membership: beats }\n');
  const protocol = ['--protocol', './mine.js'];
  a.here.run('run', 'x.yaml', '--save', 'kept', ...protocol);
  const { code, stderr } = a.here.run(...command.split(' '), ...protocol);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
});
