import { configurationIn } from '../../../src/api/search/runner-flags';

test.each([
  ['-i --config sim.config.js a.test.js', '--config sim.config.js'],
  ['a.test.js -c sim.config.js -t name --watch', '-c sim.config.js'],
  ['--rootDir=packages/kv a.test.js --ci', '--rootDir=packages/kv'],
  ['--selectProjects sim store --maxWorkers 2', '--selectProjects sim store'],
  ['run --root packages/kv --project=sim', '--root packages/kv --project=sim'],
])('a rerun of `%s` keeps `%s`', (args, kept) => {
  expect(configurationIn(args.split(' ')).join(' ')).toBe(kept);
});
