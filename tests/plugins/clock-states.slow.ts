import { loadScenario, runScenario } from '../../src';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';

const a = tempDirectoryPerTest();

/** n1 holds a lease for the first 200 ms, and n2 from `start` to 300 ms. No handler runs after the boot. */
function writeLeases(clock: string, start: number): string {
  a.here.write(
    'lease.js',
    `const holders = (nodes) => [...nodes.values()].filter(({ holds }) => holds).length;
    module.exports = { name: 'lease', async: true, ownsNode: true,
      create(host) {
        const [from, until] = (host.self === 1 ? [0, 200] : [${start}, 300]).map((ms) => ${clock} + ms);
        return { inspect: () => ({ holds: ${clock} >= from && ${clock} < until }) };
      },
      invariants: { one: (nodes) => holders(nodes) <= 1 },
      sometimes: { second: (nodes) => nodes.get('n2')?.holds === true } };`,
  );
  a.here.write('x.yaml', 'protocol: lease.js\nduration: 1s\ncluster: { nodes: 2 }');
  return a.here.at('x.yaml');
}

describe.each([
  'Date.now()',
  '+new Date()',
  'performance.now()',
  'process.uptime() * 1000',
  'Number(process.hrtime.bigint()) / 1e6',
])('an async inspect that reads %s', (clock) => {
  test.each([
    [150, 'fail'],
    [220, 'pass'],
  ])('is current with a second lease from %i ms', (start, result) => {
    const { expected } = runScenario(loadScenario(writeLeases(clock, start)));
    expect(expected.map((each) => each.result)).toEqual([result]);
  });
});

test('a search sees the states that only time brings about', async () => {
  const { code, stdout } = await runCli(
    a.here,
    'search',
    writeLeases('Date.now()', 220),
    '--no-faults',
    '--seeds',
    '1',
    '--jobs',
    '1',
  );
  expect([code, stdout]).toEqual([
    0,
    expect.stringContaining('sometimes(second) happened in 1 of 1'),
  ]);
  expect(stdout).not.toContain('Warning');
});

test('a run and a search say that busy clients left an eventual property to samples', async () => {
  a.here.write(
    'store.js',
    `module.exports = { name: 'busy', ownsNode: true, messages: {}, settleTicks: () => 400,
      create: (host) => ({ onMessage() {}, onOperation: (_, respond) => respond('unknown'), inspect: () => host.self }),
      eventually: { up: (nodes) => nodes.get('n1') < nodes.get('n2') } };`,
  );
  const yaml = 'duration: 2s\ncluster: { nodes: 3 }\nworkload: { clients: 1, ratePerClient: 50/s }';
  a.here.write('x.yaml', `store: store.js\n${yaml}`);
  const outputOf = async (command: string, ...flags: string[]) =>
    (await runCli(a.here, command, 'x.yaml', ...flags)).stdout;
  expect(await outputOf('run', '--no-logs')).toMatch(/^eventually: passed: .* only samples/m);
  const flags = ['--seeds', '1', '--jobs', '1'];
  expect(await outputOf('search', ...flags, '--no-faults')).toMatch(
    /only took samples .*eventually/s,
  );
  expect(await outputOf('search', ...flags, '--faults')).toMatch(/^(?!.*samples).*The run met/s);
});
