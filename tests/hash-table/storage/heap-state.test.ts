import { HeapState } from '../../../src/hash-table/storage/heap-state';
import type { WalOptions } from '../../../src/hash-table/storage/storage-options';

test('a rotated WAL counts as garbage until a snapshot replaces it', () => {
  const state = new HeapState({} as WalOptions, jest.fn());
  state.onSnapshotBegun();
  state.onRotated(20 * 1024 * 1024);
  expect(state.needsSnapshot(0, true)).toBe(true);
  state.onSnapshotEnded(true, 0);
  expect(state.needsSnapshot(0, false)).toBe(false);
});
