import { existsSync } from 'node:fs';
import { ServeProcess } from './serve-process';

test('lsm storage without the RocksDB binding says what to install, and creates no files', async () => {
  const node = new ServeProcess();
  try {
    expect(await node.run({ nodeFlags: ['--no-addons'] })).toBe(2);
    expect(node.log).toMatch(/lsm needs .*@harperfast\/rocksdb-js.*optional dependencies/);
    expect(existsSync(node.directory)).toBe(false);
  } finally {
    await node.remove();
  }
});
