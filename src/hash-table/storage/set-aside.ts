/** Renames the files of damaged storage, so that the node can start empty and salvage can read them. */

import type { FileOperation } from '../../host/host';
import { ChunkedFile } from './chunked-file';
import { type DiskTask, inOrder, SYNC_DIRECTORY, untilDone } from './disk-task';
import { DAMAGED, RECORD_FILES, STORAGE_FILES } from './file-names';

/** @param guardsFiles see `StorageRuntimeOptions` */
export function* setAside(boot: number, guardsFiles: boolean): DiskTask<void> {
  let number = boot;
  // Boot numbers repeat if `node.json` was restored from a backup.
  while (guardsFiles && (yield* isTaken(DAMAGED + String(number)))) number++;
  const renames = (guardsFiles ? STORAGE_FILES : RECORD_FILES).map((file): FileOperation => {
    return { kind: 'rename', file, to: file + DAMAGED + String(number) };
  });
  yield* untilDone(() => inOrder([...renames, SYNC_DIRECTORY]));
}

function* isTaken(suffix: string): DiskTask<boolean> {
  for (const file of RECORD_FILES) if ((yield* ChunkedFile.open(file + suffix)).exists) return true;
  return false;
}
