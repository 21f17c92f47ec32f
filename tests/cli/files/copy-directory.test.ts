import { mkdirSync, readdirSync, statSync, symlinkSync, truncateSync, utimesSync } from 'node:fs';
import { copyDirectory } from '../../../src/os/copy-directory';
import { tempDirectoryPerTest } from '../../support/cli-program';

const a = tempDirectoryPerTest();

beforeEach(() => {
  mkdirSync(a.here.at('from'));
});

const copied = () => {
  copyDirectory(a.here.at('from'), a.here.at('to'));
  return readdirSync(a.here.at('to'), { recursive: true }).sort();
};

test('copies files with their times, follows symbolic links and skips hidden directories', () => {
  const { here } = a;
  for (const folder of ['from/src', 'from/.git', 'shared']) mkdirSync(here.at(folder));
  for (const file of ['from/src/a.cpp', 'from/.git/b', 'from/.clang-format', 'shared/c.h']) {
    here.write(file, file);
  }
  utimesSync(here.at('from/src/a.cpp'), 1000, 2000);
  symlinkSync('../shared', here.at('from/include'));
  symlinkSync('nowhere', here.at('from/broken'));
  expect(copied()).toEqual(['.clang-format', 'include', 'include/c.h', 'src', 'src/a.cpp']);
  expect(statSync(here.at('to/src/a.cpp')).mtimeMs).toBe(2_000_000);
  here.write('to/include/c.h', 'changed');
  expect(here.read('shared/c.h')).toBe('shared/c.h');
});

test('terminates on a symbolic link cycle and on a copy into the source directory', () => {
  const { here } = a;
  mkdirSync(here.at('from/in'));
  symlinkSync('..', here.at('from/in/up'));
  mkdirSync(here.at('from/tmp'));
  copyDirectory(here.at('from'), here.at('from/tmp/copy'));
  expect(readdirSync(here.at('from/tmp/copy'), { recursive: true })).toEqual(['in']);
});

test('rejects a directory larger than 1000 MB', () => {
  const { here } = a;
  here.write('from/large', '');
  truncateSync(here.at('from/large'), 1e9 + 1);
  expect(copied).toThrow('exceeds the size limit of 1000 MB');
});

test('files reached through repeated links count toward the file limit', () => {
  const { here } = a;
  mkdirSync(here.at('many'));
  for (let i = 0; i < 100; i++) {
    symlinkSync('nowhere', here.at('many', `${i}`));
    symlinkSync('../many', here.at('from', `${i}`));
  }
  expect(copied).toThrow('the directory exceeds the limit of 10000 files');
});
