import { execFileSync, spawnSync } from 'node:child_process';
import { totalmem } from 'node:os';
import { oldSpaceBytes } from '../../src/os/old-space';
import { APPLICATION, ENVIRONMENT, tempDirectoryPerTest } from '../support/cli-program';

const a = tempDirectoryPerTest();
const MIB = 2 ** 20;

/** Starts Node.js on what looks like a machine with that much memory. */
function heapBytes(memoryBytes: number, flags: string[]): number {
  const script = 'String(v8.getHeapStatistics().heap_size_limit)';
  const command = [`--data=${memoryBytes}`, process.execPath, ...flags, '-p', script];
  return Number(execFileSync('prlimit', command, { env: ENVIRONMENT }));
}

describe.each([1024 * MIB, 3072 * MIB])('with %i bytes of memory', (memory) => {
  test.each([
    '--no-warnings',
    '--max-semi-space-size=48',
    '--max-old-space-size=4096 --max_old_space_size=66',
    '--max-old-space-size-percentage=10 --max-old-space-size=500',
    '--max-old-space-size-percentage 12.5',
  ])('the old space under %s is the heap without its young generation', (flags) => {
    const given = flags.split(' ');
    const sizing = given.filter((flag) => flag.includes('semi'));
    const young = heapBytes(memory, [...sizing, '--max-old-space-size=100']) - 100 * MIB;
    const heap = heapBytes(memory, given);
    expect(oldSpaceBytes(heap, flags, memory)).toBe(heap - young);
  });
});

test('a plug-in that fills a heap with a limit in percent stops before V8 aborts', () => {
  a.here.write('s.yaml', 'protocol: ./hog.js\nduration: 10min\ncluster: { nodes: 1 }');
  a.here.write(
    'hog.js',
    `module.exports = { name: 'hog', ownsNode: true, messages: {}, create(host) {
      const kept = [], grow = () => (kept.push(Array(500).fill(0.5)), host.setTimer(1, grow));
      grow();
      return { onMessage() {}, inspect: () => ({}) }; } };`,
  );
  const memory = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  const flag = `--max-old-space-size-percentage=${(100 * 160 * MIB) / memory}`;
  const { status, stderr } = spawnSync(process.execPath, [flag, APPLICATION, 'run', 's.yaml'], {
    cwd: a.here.path,
    env: ENVIRONMENT,
    encoding: 'utf8',
  });
  expect(stderr).toContain('the heap is almost full');
  expect(status).toBe(2);
});
