import { execFileSync } from 'node:child_process';
import { oldSpaceBytes } from '../../src/os/old-space';
import { ENVIRONMENT } from '../support/cli-program';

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
