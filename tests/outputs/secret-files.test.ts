import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, realpathSync, symlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { secretFiles } from '../../src/outputs/secrets/secret-files';
import { ENVIRONMENT, ROOT, tempDirectoryPerTest } from '../support/cli-program';

const a = tempDirectoryPerTest();

function put(...names: string[]): void {
  for (const name of names) {
    mkdirSync(dirname(name), { recursive: true });
    a.here.write(`.work/project/${name}`, '{}');
  }
}

const at = (name: string) => `${realpathSync('.')}/${name}`;
const secrets = (...names: string[]) => secretFiles(names.map(at), [at('main.js')]);
const git = (...words: string[]) => execFileSync('git', words, { env: ENVIRONMENT, stdio: 'pipe' });

beforeEach(() => {
  mkdirSync(a.here.at('.work/project'), { recursive: true });
  chmodSync(a.here.at('.work/project'), 0o700);
  process.chdir(a.here.at('.work/project'));
  put('main.js');
});

afterEach(() => {
  process.chdir(ROOT);
});

test('a file is secret if it or its directory is hidden or private, unless that is the project', () => {
  const names = ['main.js', 'data/a', '.env', '.config/a', 'key', 'keys/a'];
  put(...names);
  chmodSync('key', 0o600);
  chmodSync('keys', 0o700);
  expect(secrets(...names)).toEqual([
    '.env (hidden)',
    '.config/a (.config is hidden)',
    'key (readable only by its owner)',
    'keys/a (keys is readable only by its owner)',
  ]);
});

test('every link on the way to a file counts', () => {
  put('plain', '../../.ssh/id');
  symlinkSync('plain', '.env');
  symlinkSync('.env', 'settings');
  symlinkSync('../../.ssh', 'keys');
  symlinkSync('plain', 'harmless');
  expect(secrets('settings', 'keys/id', 'harmless')).toEqual([
    'settings (.env is hidden)',
    'keys/id (../../.ssh is hidden)',
  ]);
});

test.each([true, false])(
  'ignored files are secret outside node_modules; repository: %s',
  (isOne) => {
    const open = ['kept.key', 'sub/top', 'dist', 'node_modules/.pnpm/a/node_modules/a/index.js'];
    const ignored = ['a.key', 'sub/a.key', 'top', 'sub/dist/main.js', 'sub/local'];
    put(...open, ...ignored, 'node_modules/b/.npmrc');
    a.here.write('.work/project/.gitignore', 'node_modules\n*.key\n!kept.key\n/top\ndist/\n');
    a.here.write('.work/project/sub/.gitignore', '# ours\nlocal\n');
    if (isOne) git('init');
    expect(secrets(...open, ...ignored, 'node_modules/b/.npmrc')).toEqual([
      ...ignored.map((name) => `${name} (ignored by git)`),
      'node_modules/b/.npmrc (hidden)',
    ]);
  },
);

test('git decides in a repository', () => {
  put('tracked.key', 'other.key');
  git('init');
  git('add', 'tracked.key');
  a.here.write('.work/project/.git/info/exclude', '*.key');
  expect(secrets('tracked.key', 'other.key')).toEqual(['other.key (ignored by git)']);
});
