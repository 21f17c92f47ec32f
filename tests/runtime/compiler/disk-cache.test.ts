import * as fs from 'node:fs';
import { CACHE_BYTES_MAX, cached } from '../../../src/runtime/compiler/disk-cache';
import { tempDirectoryPerTest } from '../../support/cli-program';

const a = tempDirectoryPerTest();
const directory = () => a.here.at('ringsim');
const entries = () => a.here.list('ringsim').map((name) => a.here.at('ringsim', name));

/** Returns whether the result, which must be right, came from the cache. */
function isCached(input = 'a'): boolean {
  const step = jest.fn((text: string) => [text.toUpperCase()]);
  expect(cached(step, input)).toEqual([input.toUpperCase()]);
  return step.mock.calls.length === 0;
}

beforeEach(() => {
  jest.replaceProperty(process, 'env', { XDG_CACHE_HOME: a.here.path });
  isCached();
});
afterEach(() => jest.restoreAllMocks());

test('a result is reused only for the same step and input', () => {
  expect([isCached('a'), isCached('b'), isCached('b')]).toEqual([true, false, true]);
  const length = (text: string) => text.length;
  expect(cached(length, 'a')).toBe(1);
});

test.each<[string, (content: string) => string]>([
  ['empty', () => ''],
  ['half written', (content) => content.slice(0, -2)],
  ['altered', (content) => content.replace('"A"', '"B"')],
])('an entry that is %s is replaced', (_, damage) => {
  const [entry = ''] = entries();
  fs.writeFileSync(entry, damage(fs.readFileSync(entry, 'utf8')));
  expect([isCached(), isCached()]).toEqual([false, true]);
});

test("an entry is ignored under another entry's name", () => {
  const [first = ''] = entries();
  isCached('b');
  const second = entries().find((each) => each !== first)!;
  fs.renameSync(second, first);
  expect(isCached()).toBe(false);
});

test.each([
  ['the directory', directory],
  ['the entry', () => entries()[0]!],
])('an entry is ignored if others can write to %s', (_, path) => {
  fs.chmodSync(path(), 0o770);
  expect(isCached()).toBe(false);
});

test("another user's directory is neither read nor written", () => {
  jest.spyOn(process as { getuid(): number }, 'getuid').mockReturnValue(54_321);
  expect([isCached('a'), isCached('b'), entries().length]).toEqual([false, false, 1]);
});

test('the directory is not needed', () => {
  fs.rmSync(directory(), { recursive: true });
  a.here.write('ringsim', 'a file');
  expect([isCached(), isCached()]).toEqual([false, false]);
  jest.replaceProperty(process, 'env', {});
  expect([isCached(), isCached()]).toEqual([false, false]);
});

test('a write that fails halfway leaves no file', () => {
  const real = jest.requireActual<typeof fs>('node:fs');
  const write = real.writeFileSync;
  let visible: string[] = [];
  jest.spyOn(real, 'writeFileSync').mockImplementation((file) => {
    write(file, 'half');
    visible = entries().filter((name) => name.endsWith('.cache'));
    throw new Error('ENOSPC');
  });
  const before = entries();
  expect(isCached('b')).toBe(false);
  expect([visible, entries()]).toEqual([before, before]);
});

test('the least recently used entries are removed when the cache is full', () => {
  for (const [name, usedAt] of Object.entries({ '1.cache': 2, '2.cache': 1, 'notes.txt': 0 })) {
    const file = a.here.at(a.here.write(`ringsim/${name}`, ''));
    fs.truncateSync(file, CACHE_BYTES_MAX / 2);
    fs.utimesSync(file, usedAt, usedAt);
  }
  isCached('b');
  const others = a.here.list('ringsim').filter((name) => name.length < 10);
  expect([others, isCached('a'), isCached('b')]).toEqual([['1.cache', 'notes.txt'], true, true]);
});
