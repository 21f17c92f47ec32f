import { once } from 'node:events';
import childProcess from 'node:child_process';
import fs from 'node:fs';
import { createServer } from 'node:net';
import { type DirectoryLock, lockDirectory } from '../../../src/server/host/directory-lock';
import { tempDirectoryPerTest } from '../../support/cli-program';

const a = tempDirectoryPerTest();
const LONG = 'é'.repeat(55);
const IN_USE = 'is locked by another process';
const lockBriefly = async (directory: string) => {
  (await lockDirectory(directory)).close();
};

/** Leaves a socket file on which nothing listens. */
async function crashHolderOf(name: string): Promise<void> {
  const lock = await lockDirectory(a.here.at(name));
  fs.renameSync(a.here.at(name, 'lock'), a.here.at('stale'));
  lock.close();
  fs.renameSync(a.here.at('stale'), a.here.at(name, 'lock'));
}

afterEach(() => jest.restoreAllMocks());

describe.each<[string, string, boolean, boolean?]>([
  ['a short path', 'data', true],
  ['a long path', LONG, true],
  ['a long path without /proc', LONG, false],
  ['a path without the flock command', 'data', true, false],
])('%s', (_, name, hasProc, hasFlock = true) => {
  beforeEach(() => {
    if (!hasProc) jest.spyOn(fs, 'existsSync').mockReturnValue(false);
    const { spawnSync } = childProcess;
    if (!hasFlock)
      jest.spyOn(childProcess, 'spawnSync').mockImplementation(() => spawnSync(a.here.at('flock')));
  });

  test('is locked under all of its names, but its sibling is not', async () => {
    const lock = await lockDirectory(a.here.at(name, '1'));
    fs.symlinkSync(a.here.at(name, '1'), a.here.at('link'));
    await expect(lockDirectory(a.here.at(name, '1'))).rejects.toThrow(IN_USE);
    await expect(lockDirectory(a.here.at('link'))).rejects.toThrow(IN_USE);
    await lockBriefly(a.here.at(name, '2'));
    lock.close();
    expect(a.here.list(name, '1')).toEqual([]);
    await lockBriefly(a.here.at(name, '1'));
  });

  test('can be locked after its holder died', async () => {
    await crashHolderOf(name);
    await lockBriefly(a.here.at(name));
    expect(a.here.list(name)).toEqual([]);
  });

  test('has one holder if several start together after a crash', async () => {
    await crashHolderOf(name);
    const locks: DirectoryLock[] = [];
    await Promise.allSettled(
      [1, 2, 3].map(async () => locks.push(await lockDirectory(a.here.at(name)))),
    );
    for (const lock of locks) lock.close();
    expect(locks).toHaveLength(1);
  });

  test('stays locked if the socket file is deleted', async () => {
    const lock = await lockDirectory(a.here.at(name));
    fs.rmSync(a.here.at(name, 'lock'));
    await expect(lockDirectory(a.here.at(name))).rejects.toThrow(IN_USE);
    lock.close();
  });

  test('keeps the socket file of a later holder', async () => {
    const first = await lockDirectory(a.here.at(name));
    fs.renameSync(a.here.at(name), a.here.at('moved'));
    const second = await lockDirectory(a.here.at(name));
    first.close();
    expect(a.here.list(name)).toEqual(['lock']);
    second.close();
  });
});

test('the socket alone excludes in both directions', async () => {
  const listen = (server = createServer()) => once(server.listen(a.here.at('lock')), 'listening');
  const lock = await lockDirectory(a.here.path);
  await expect(listen()).rejects.toThrow('EADDRINUSE');
  lock.close();
  const earlier = createServer((socket) => socket.destroy());
  await listen(earlier);
  await expect(lockDirectory(a.here.path)).rejects.toThrow(IN_USE);
  earlier.close();
  await lockBriefly(a.here.path);
});

test('the parents of a new directory are synced', async () => {
  const synced: number[] = [];
  jest.spyOn(fs, 'fsyncSync').mockImplementation((fd) => synced.push(fs.fstatSync(fd).ino));
  await lockBriefly(a.here.at('new', 'data'));
  const parents = [a.here.at('new'), a.here.path].map((path) => fs.statSync(path).ino);
  expect(synced.slice(0, 2)).toEqual(parents);
});
