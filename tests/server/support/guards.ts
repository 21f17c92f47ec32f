import { DirectoryGuard } from '../../../src/server/host/directory-guard';
import { lockDirectory } from '../../../src/server/host/directory-lock';

/** Returns a function that locks and guards a directory until the end of the test. */
export function guardsPerTest(): (directory: string) => Promise<DirectoryGuard> {
  const guards: DirectoryGuard[] = [];
  afterEach(() => {
    for (const guard of guards.splice(0)) {
      guard.stop();
      guard.lock.close();
    }
  });
  return async (directory) => {
    const guard = new DirectoryGuard(await lockDirectory(directory));
    guards.push(guard);
    await guard.start();
    return guard;
  };
}
