import { spawnSync } from 'node:child_process';
import { cluster, searchScenario } from '../../src';
import { tempDirectoryPerTest, type TempDirectory } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { clusterInTicks } from '../support/cluster-in-ticks';

const temp = tempDirectoryPerTest();

function writeSystem(here: TempDirectory): void {
  here.write(
    'server.js',
    `function handle(request, response) {
  if (request.url === '/never')
    return;
  try {
    JSON.parse(request.url);
  } catch {
    console.log(Math.random() < 0.5 ? 'heads' : 'tails');
  }
  try {
    response.end('ok');
  } catch (error) {
    if (error) response.destroy();
  }
}
require('http').createServer(handle).listen(80);`,
  );
  here.write(
    'client.mjs',
    `import assert from 'node:assert';
try { assert.equal(await (await fetch('http://web')).text(), 'ok'); } catch { process.exit(1); }`,
  );
  here.write('s.yaml', 'apps: [{ name: web, run: server.js }, { run: client.mjs, client: true }]');
}

const SEARCH = ['search', 's.yaml', '--no-faults', '--seeds', '8'];

test('a search names the unused catch blocks of servers, and writes what genhtml accepts', async () => {
  const { here } = temp;
  writeSystem(here);
  const unused = 'Catch blocks in servers that never ran: server.js:11';
  expect((await runCli(here, ...SEARCH, '--jobs', '1')).lines).toContain(unused);
  expect(here.run(...SEARCH, '--jobs', '2', '--coverage', 'lcov.info').lines).toContain(unused);
  const [client, server] = here.read('lcov.info').split('end_of_record\n');
  expect(client).toContain('SF:client.mjs\nBRDA:2,0,0,0\nBRDA:2,1,0,8\n');
  expect(server!.match(/(?<=^DA:).*/gm)!.join(' ')).toBe(
    '1,8 2,8 3,0 4,8 5,8 6,8 7,8 9,8 10,8 11,0 12,0 15,8',
  );
  const [, heads, tails] =
    /BRDA:2,0,0,0\nBRDA:2,0,1,8\nBRDA:6,0,0,8\nBRDA:7,0,0,([1-7])\nBRDA:7,0,1,(\d)\nBRDA:11,0,0,-\n/.exec(
      server!,
    ) ?? [];
  expect(Number(heads) + Number(tails)).toBe(8);
  const genhtml = ['--branch-coverage', '--quiet', '-o', 'html', 'lcov.info'];
  const { status, stderr } = spawnSync('genhtml', genhtml, { cwd: here.path, encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });

  const shard = (name: string, ...more: string[]) =>
    runCli(
      here,
      ...SEARCH,
      '--jobs',
      '1',
      '--shard',
      `${name}/2`,
      '--out',
      `${name}.json`,
      ...more,
    );
  const merge = () =>
    runCli(here, 'search', '--merge', '1.json', '2.json', '--coverage', 'all.info');
  await shard('1', '--coverage', '1.info');
  await shard('2');
  expect((await merge()).stderr).toContain('some of the saved seeds ran without it');
  await shard('2', '--coverage', '2.info');
  expect((await merge()).lines).toContain(unused);
  expect(here.read('all.info')).toBe(here.read('lcov.info'));
});

test('the searches of a test file add up in one file', () => {
  const { here } = temp;
  writeSystem(here);
  const info = jest.spyOn(console, 'info').mockImplementation(() => undefined);
  const apps = [
    { name: 'web', run: here.at('server.js') },
    { run: here.at('client.mjs'), client: true },
  ];
  const coverage = here.at('out', 'lcov.info');
  for (const seeds of [1, 2]) searchScenario(cluster({ apps }), { seeds, faults: false, coverage });
  expect(here.read('out', 'lcov.info')).toMatch(/server\.js\n[^]*\nDA:2,3\nDA:3,0\n/);
  expect(info).toHaveBeenLastCalledWith(expect.stringMatching(/never ran:\s+\S*server\.js:11/));
  info.mockRestore();
  expect(() => {
    searchScenario(clusterInTicks({ nodes: 1 }), { seeds: 1, faults: true, coverage });
  }).toThrow('measures only the files of `apps`');
  expect(() => {
    searchScenario(cluster({ apps }), { seeds: 1, coverage: here.at('server.js') });
  }).toThrow('not a file to measure');
});

test('a line is covered only if it ran, and then so is one of its branches', async () => {
  const { here } = temp;
  writeSystem(here);
  here.write(
    'client.mjs',
    `const pick = (x) => (x ? 1 : 2);
process.pid ||
  pick() ||
  pick();
try { process.exit(0); } finally {
  pick();
}`,
  );
  await runCli(here, ...SEARCH, '--jobs', '1', '--coverage', 'lcov.info');
  const [client] = here.read('lcov.info').split('end_of_record');
  expect(client!.match(/(?<=^DA:).*/gm)!.join(' ')).toBe('1,8 2,8 3,0 4,0 5,8 6,0');
  expect(client!.match(/(?<=^BRDA:).*/gm)!.join(' ')).toBe(
    '1,0,0,0 1,0,1,0 1,1,0,8 2,0,0,0 2,0,1,8 2,1,0,0 2,1,1,8',
  );
});
