import { type RandomSource, Files, type SimulatedFile } from '../../src/simulation/file-system';

const bytes = (...of: number[]) => Uint8Array.from(of);
const drawing = (...drawn: number[]): RandomSource => ({ below: () => drawn.shift()! });
const NO_DRAWS = drawing();

/** Returns a file's contents. */
function held(files: Files, name = 'f'): number[] | undefined {
  const found = files.read(name);
  return found && [...found];
}

/** Creates a file whose contents and directory entry are durable. */
function synced(...of: number[]): Files {
  const files = new Files();
  files.append('f', bytes(...of));
  files.sync('f');
  files.syncDirectory();
  return files;
}

test('writes are visible immediately and do not change the result of an earlier read', () => {
  const files = new Files();
  expect(held(files)).toBeUndefined();
  files.append('f', bytes(1, 2));
  files.append('f', bytes(3));
  const before = files.read('f');
  files.truncate('f', 2);
  files.append('f', bytes(4));
  expect([[...before!], held(files)]).toEqual([
    [1, 2, 3],
    [1, 2, 4],
  ]);
  files.write('f', bytes(9));
  expect(held(files)).toEqual([9]);
});

test('a power loss discards unsynced changes', () => {
  const files = synced(1, 2);
  files.append('f', bytes(3));
  files.truncate('f', 1);
  files.losePower('lost', NO_DRAWS);
  expect(held(files)).toEqual([1, 2]);
});

test('a power loss deletes a synced file if its directory was not synced', () => {
  const files = new Files();
  files.append('f', bytes(1));
  files.sync('f');
  files.losePower('lost', NO_DRAWS);
  expect(held(files)).toBeUndefined();
});

test('a rename is atomic, and durable once the directory is synced', () => {
  const files = synced(1);
  files.append('new', bytes(2));
  files.sync('new');
  files.rename('new', 'f');
  expect([held(files), held(files, 'new')]).toEqual([[2], undefined]);
  files.losePower('lost', NO_DRAWS);
  expect([held(files), held(files, 'new')]).toEqual([[1], undefined]);
  files.append('new', bytes(2));
  files.sync('new');
  files.rename('new', 'f');
  files.syncDirectory();
  files.losePower('lost', NO_DRAWS);
  expect([held(files), held(files, 'new')]).toEqual([[2], undefined]);
});

test('an unlink is durable once the directory is synced', () => {
  const files = synced(1);
  files.unlink('f');
  expect(held(files)).toBeUndefined();
  files.losePower('lost', NO_DRAWS);
  expect(held(files)).toEqual([1]);
  files.unlink('f');
  files.syncDirectory();
  files.losePower('lost', NO_DRAWS);
  expect(held(files)).toBeUndefined();
});

test("a directory entry can be durable before the file's contents are", () => {
  const files = new Files();
  files.append('f', bytes(1, 2, 3));
  files.syncDirectory();
  files.losePower('lost', NO_DRAWS);
  expect(held(files)).toEqual([]);
});

describe('a torn power loss', () => {
  test.each([
    // The random values: how many changed bytes survive (a truncation counts as one), and whether
    // zeros follow.
    [
      [0, 0],
      [1, 2],
    ],
    [
      [0, 1],
      [1, 2, 0, 0],
    ],
    [
      [1, 0],
      [1, 2, 3],
    ],
    [
      [1, 1],
      [1, 2, 3, 0],
    ],
    [[2], [1, 2, 3, 4]],
    [[3, 0], [1]],
    [
      [4, 0],
      [1, 5],
    ],
    [
      [4, 1],
      [1, 5, 0],
    ],
    [[5], [1, 5, 6]],
  ])('keeps a prefix of the unsynced changes, with random values %j', ([kept, zeros], expected) => {
    const files = synced(1, 2);
    files.append('f', bytes(3, 4));
    files.truncate('f', 1);
    files.append('f', bytes(5, 6));
    files.losePower('torn', drawing(0, kept!, zeros!));
    expect(held(files)).toEqual(expected);
  });

  test('chooses the prefix length from the unsynced changes only', () => {
    const files = synced(1, 2);
    files.append('f', bytes(3, 4));
    const bounds: number[] = [];
    files.losePower('torn', { below: (bound) => bounds.push(bound) - 1 });
    expect(bounds.slice(0, 2)).toEqual([1, 3]);
  });

  test('keeps a prefix of the directory changes, independently of file contents', () => {
    const tornAt = (names: number) => {
      const files = synced(1);
      files.append('new', bytes(2));
      files.rename('new', 'f');
      files.losePower('torn', drawing(names, 0, 0));
      return [held(files), held(files, 'new')];
    };
    expect(tornAt(0)).toEqual([[1], undefined]);
    expect(tornAt(1)).toEqual([[1], []]);
    expect(tornAt(2)).toEqual([[], undefined]);
  });
});

describe('bit rot', () => {
  test('flips one bit of the durable contents', () => {
    const files = synced(0, 0, 0);
    files.append('f', bytes(0));
    expect(files.rot('f', [1, 9], drawing(1, 7))).toBe(2);
    expect(held(files)).toEqual([0, 0, 128, 0]);
  });

  test('does nothing if the range has no durable bytes', () => {
    const files = synced(0);
    files.append('f', bytes(0));
    expect(files.rot('f', [1, 5], NO_DRAWS)).toBeUndefined();
    expect(files.rot('g', [0, 5], NO_DRAWS)).toBeUndefined();
  });
});

const MEBIBYTE = new Uint8Array(1_048_576).fill(1);

test('a power failure loses unsynced data of any size', () => {
  const files = synced(7);
  for (let i = 0; i < 9; i++) files.append('f', MEBIBYTE);
  files.losePower('lost', NO_DRAWS);
  expect(files.sizeOf('f')).toBe(1);
});

test.each([
  [false, [7, 8, 9]],
  [true, [1, 2]],
])('a file that is rewritten keeps few obsolete versions (synced: %s)', (isSynced, left) => {
  const files = synced(7, 8, 9);
  for (let i = 0; i < 20; i++) files.write('f', MEBIBYTE);
  expect((files.root.names.get('f') as SimulatedFile).unsyncedBytes).toBeLessThan(7e6);
  files.truncate('f', 1);
  files.append('f', bytes(2));
  if (isSynced) files.sync('f');
  files.losePower('lost', NO_DRAWS);
  expect(held(files)).toEqual(left);
});

test.each([
  [false, ['f'], [7]],
  [true, ['f', 'first'], [200]],
])('any number of directory changes need a sync (synced: %s)', (isSynced, names, left) => {
  const files = synced(7);
  files.append('first', bytes(0));
  for (let i = 1; i <= 200; i++) {
    files.write('new', bytes(i));
    files.sync('new');
    files.rename('new', 'f');
  }
  if (isSynced) files.syncDirectory();
  files.losePower('lost', NO_DRAWS);
  expect([[...files.root.names.keys()], held(files)]).toEqual([names, left]);
});

test('a power failure lists what it discarded', () => {
  const files = synced(1);
  files.append('f', bytes(2));
  files.append('g', bytes(3));
  files.rename('g', 'h');
  files.unlink('f');
  files.losePower('lost', NO_DRAWS);
  expect(files.losses).toEqual([
    'the creation of g, the rename of g to h, the removal of f (directory not synced)',
    'unsynced writes to f',
  ]);
  files.append('f', bytes(2));
  files.losePower('torn', drawing(0, 1));
  expect(files.losses).toEqual([]);
});
