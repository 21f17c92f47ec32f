import { runCli, runCliCommand } from '../support/run-cli';
import { tempDirectoryPerTest } from '../support/cli-program';
import { BEATS, BOOT_TRACKER, TRACKING_BOOTS } from '../support/custom-protocol';

const a = tempDirectoryPerTest();

const SCENARIO = `
duration: 30s
cluster: { nodes: 4, membership: { protocol: beats, period: 500ms } }
faults: [{ at: 8s, crash: { nodes: n3, restartAfter: 2s } }]
expect: [viewsAgree, noFalseRemovals]
`;
const FAILING = `
duration: 20s
cluster: { nodes: 4, membership: { protocol: beats, period: 500ms } }
network: { loss: 60% }
faults: [{ at: 8s, pause: { nodes: n2, for: 9s } }]
expect: [noFalseRemovals]
`;
const MINE = ['--protocol', './mine.js'];

beforeEach(() => {
  a.here.write('x.yaml', SCENARIO);
  a.here.write('mine.js', BEATS);
});

test('a protocol module can be an ES module, or export an object', () => {
  a.here.write('mine.mjs', BEATS.replace('module.exports =', 'export default'));
  const { code, stderr } = a.here.run('run', 'x.yaml', '--protocol', './mine.mjs');
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  a.here.write('made.js', `module.exports = require('./mine.js')(require('./fields.js'));`);
  a.here.write(
    'fields.js',
    `const word = { size: () => 4, digest: (v, d) => d.add(v), write: (v, w) => w.u32(v), read: (r) => r.u32() };
       const listOf = (t) => ({ ...word, size: (l) => 4 * l.length, digest: (l, d) => l.forEach((v) => d.add(v)) });
       module.exports = { fields: { counter: word, address: word, listOf } };`,
  );
  const made = a.here.run('run', 'x.yaml', '--protocol', './made.js');
  expect({ code: made.code, stderr: made.stderr }).toEqual({ code: 0, stderr: '' });
});

describe('each run reloads an ES module and its dependencies', () => {
  const asEs = (module: string) =>
    module
      .replace(/const (.*) = require\((.*)\);/, 'import $1 from $2;')
      .replace('module.exports =', 'export default');

  test.each([
    ['mine.mjs', 'lives.js', asEs(TRACKING_BOOTS), BOOT_TRACKER],
    [
      'mine.mjs',
      'lives.mjs',
      asEs(TRACKING_BOOTS).replace('lives.js', 'lives.mjs'),
      BOOT_TRACKER.replace('exports.note =', 'export const note ='),
    ],
  ])('%s and %s', (name, other, module, lives) => {
    a.here.write(name, module);
    a.here.write(other, lives);
    const sweep = ['run', 'x.yaml', '--seeds', '3', '--quiet', '--protocol', `./${name}`];
    const { code, stderr } = a.here.run(...sweep);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  });
});

test('a failure of a custom protocol is shrunk to a minimal scenario that runs with the same module', async () => {
  a.here.write('x.yaml', FAILING);
  await runCli(a.here, 'run', 'x.yaml', '--save', 'kept', ...MINE);
  for (const given of ['x.yaml', 'kept']) {
    const { code, stdout } = await runCli(a.here, 'shrink', given, ...MINE);
    expect([code, a.here.list('shrunk')]).toEqual([0, expect.arrayContaining(['shrunk.yaml'])]);
    const [, again = ''] = /Rerun: (.*)\n$/.exec(stdout)!;
    expect(a.here.read('shrunk/shrunk.yaml')).toContain('\nprotocol: ../mine.js\n');
    expect((await runCliCommand(a.here, again)).code).toBe(1);
  }
});
