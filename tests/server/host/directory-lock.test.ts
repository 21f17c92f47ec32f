import { once } from 'node:events';
import fs from 'node:fs';
import { createServer, type Server } from 'node:net';
import { lockDirectory } from '../../../src/server/host/directory-lock';
import { tempDirectoryPerTest } from '../../support/cli-program';

const a = tempDirectoryPerTest();
const LONG = 'é'.repeat(55);
const IN_USE = 'is locked by another process';
const release = (lock: Server) => once(lock.close(), 'close');

afterEach(() => jest.restoreAllMocks());

describe.each([
  ['a short path', 'data', true],
  ['a long path', LONG, true],
  ['a long path without /proc', LONG, false],
])('%s', (_, name, hasProc) => {
  beforeEach(() => {
    if (!hasProc) jest.spyOn(fs, 'existsSync').mockReturnValue(false);
  });

  test('is locked under all of its names, but its sibling is not', async () => {
    const lock = await lockDirectory(a.here.at(name, '1'));
    fs.symlinkSync(a.here.at(name, '1'), a.here.at('link'));
    await expect(lockDirectory(a.here.at(name, '1'))).rejects.toThrow(IN_USE);
    await expect(lockDirectory(a.here.at('link'))).rejects.toThrow(IN_USE);
    await release(await lockDirectory(a.here.at(name, '2')));
    await release(lock);
    expect(a.here.list(name, '1')).toEqual([]);
    await release(await lockDirectory(a.here.at(name, '1')));
  });

  test('can be locked after its holder died', async () => {
    const lock = await lockDirectory(a.here.at(name));
    fs.renameSync(a.here.at(name, 'lock'), a.here.at('stale'));
    await release(lock);
    fs.renameSync(a.here.at('stale'), a.here.at(name, 'lock'));
    await release(await lockDirectory(a.here.at(name)));
    expect(a.here.list(name)).toEqual([]);
  });
});

test('an earlier version that listens on a truncated path holds the lock', async () => {
  const earlier = createServer((socket) => socket.destroy());
  const isListening = await once(
    earlier.listen(a.here.at('x'.repeat(120), 'lock')),
    'listening',
  ).then(
    () => true,
    () => false,
  );
  // If Node.js rejects long socket paths, no earlier version can be running.
  if (!isListening) return;
  await expect(lockDirectory(a.here.at('x'.repeat(120)))).rejects.toThrow(IN_USE);
  await release(earlier);
});

test('the parents of a new directory are synced', async () => {
  const synced: number[] = [];
  jest.spyOn(fs, 'fsyncSync').mockImplementation((fd) => synced.push(fs.fstatSync(fd).ino));
  await release(await lockDirectory(a.here.at('new', 'data')));
  const parents = [a.here.at('new'), a.here.path].map((path) => fs.statSync(path).ino);
  expect(synced.slice(0, 2)).toEqual(parents);
});
