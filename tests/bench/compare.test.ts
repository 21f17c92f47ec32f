import { execute, resolveCommit } from '../../bench/compare/builds';
import { CASES } from '../../bench/compare/cases';
import { compare } from '../../bench/compare/rounds';
import { tempDirectoryPerTest } from '../support/cli-program';

test('the builds alternate, and each ratio is taken within a round', () => {
  const order: string[] = [];
  const build = (name: string, times: number[]) => () => {
    order.push(name);
    return { seconds: times.shift()!, output: 'same' };
  };
  const cells = compare(build('base', [2, 10, 4]), build('current', [1, 4, 3]), 3);
  expect(cells).toEqual(['4 s', '3 s', '0.50', '0.40 to 0.75', '–', 'identical']);
  expect(order).toEqual(['base', 'current', 'current', 'base', 'base', 'current']);
});

test('builds with different results are not compared', () => {
  const build = (output: string) => () => ({ seconds: 1, output });
  expect(() => compare(build('one'), build('two'), 1)).toThrow('results differ:\none\ntwo');
});

test.each(['no-such-commit', '--all', 'HEAD:Makefile'])('BASE=%s is rejected', (name) => {
  expect(() => resolveCommit(name)).toThrow(`BASE=${name} is not a commit`);
});

describe('the test case', () => {
  const a = tempDirectoryPerTest();
  const cwd = process.cwd();
  afterEach(() => {
    process.chdir(cwd);
    jest.restoreAllMocks();
  });

  test('runs the tests once per round, in a fresh build with empty caches', () => {
    const { here } = a;
    const build = here.at('.');
    const recipe = [
      'echo $(BASE) `ls` `ls $(TMPDIR)` `ls $(XDG_CACHE_HOME)` >> ../../runs',
      'touch used $(TMPDIR)/used $(XDG_CACHE_HOME)/used',
    ];
    here.write('Makefile', `built:\n\ttouch built\ntest:\n\t${recipe.join('; ')}\n`);
    const git = 'git -c user.name=a -c user.email=a@example.com -c commit.gpgsign=false';
    execute(['sh', '-c', `git init && git add Makefile && ${git} commit -m a`], build);
    process.chdir(build);
    jest.replaceProperty(process, 'env', { ...process.env, BASE: 'leaked' });
    jest.spyOn(console, 'error').mockReturnValue();
    const subject = { build, testcases: build, commit: 'HEAD', scratch: here.at('scratch') };
    const measure = CASES['test']!.prepare(subject);
    measure();
    measure();
    expect(here.read('runs').match(/\S+/g)!.sort()).toEqual([
      'Makefile',
      'Makefile',
      'built',
      'built',
    ]);
  });
});
