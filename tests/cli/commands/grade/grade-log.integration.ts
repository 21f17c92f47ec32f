import { tempDirectoryPerTest } from '../../../support/cli-program';

const a = tempDirectoryPerTest();

test('a log larger than the heap is graded as a stream', () => {
  const { here } = a;
  const block = Array.from(
    { length: 10_000 },
    (_, i) => ` ${i % 9}.0.0.0:0 [9] Node ${i}.0.0.0:0 removed at time ${i}\n`,
  ).join('');
  const size = 24 << 20;
  const end = ' 4.0.0.0:0 [100] Node failed at time=100\n';
  here.write('dbg.log', block.repeat(size / block.length) + end);
  const limit = { NODE_OPTIONS: '--max-old-space-size=20' };
  const { code, stderr } = here.runWith(limit, 'grade', '--log', 'dbg.log');
  expect({ code, stderr }).toEqual({ code: 1, stderr: '' });
});
