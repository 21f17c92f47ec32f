/** Follows the recording guide with real processes, and compares the output shown. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { statSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { runInThisContext } from 'node:vm';
import '../../src/jest';
import { loadRecording } from '../../src/index';
import { APPLICATION, tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf, transcriptsOf } from '../support/documents';
import { freePorts } from '../support/free-port';
import { staleReadIncident } from '../support/recorded-cluster';
import { runCli, runCliCommand } from '../support/run-cli';
import { describeInBrowser, tabPerTest } from '../support/tab';

const BLOCKS = codeBlocksOf('docs/operations/recording.md');
const a = tempDirectoryPerTest();
let server: ChildProcess | undefined;

afterEach(() => server?.kill('SIGKILL'));

async function stopServer(): Promise<void> {
  const stopping = server;
  server = undefined;
  if (stopping?.kill('SIGINT') === true) await once(stopping, 'close');
}

async function startServer(command: string): Promise<void> {
  await stopServer();
  const args = [APPLICATION, ...command.trim().split(' ').slice(1)];
  server = spawn(process.execPath, args, { cwd: a.here.path });
  for await (const line of createInterface({ input: server.stdout! })) {
    if (/^(To connect|\S+ node\d is ready)/.test(line)) return void server.stdout!.resume();
  }
  throw new Error(`${command} exited`);
}

/** Removes what differs between runs: times, event numbers, and therefore line breaks. */
function normalize(text: string): string {
  return text
    .replace(/\s+/g, ' ')
    .replace(/[\d.]+ m?s\b|event \d+/g, '#')
    .trim();
}

function expectExcerpts(shown: string, printed: string): void {
  for (const excerpt of shown.split(/^\.\.\.\n/m))
    expect(normalize(printed)).toContain(normalize(excerpt));
}

test('the guide explains a stale read, and its regression test fails', async () => {
  const first = await freePorts(3);
  const withPorts = (text: string) => text.replace(/700(\d)/g, (_, n) => String(first + +n - 1));
  for (const { info, content, file } of BLOCKS) {
    if (info === 'yaml') a.here.write(file!, content);
    if (info === 'sh') await startServer(withPorts(content));
    for (const { command, output } of info === 'console' ? transcriptsOf(content) : []) {
      if (command.startsWith('redis-cli')) {
        expectExcerpts(output, a.here.shell(withPorts(command)).stdout);
      } else {
        await stopServer();
        expectExcerpts(output, (await runCliCommand(a.here, command)).stdout);
      }
    }
  }

  const example = BLOCKS.find(({ info }) => info === 'js')!.content;
  const library = { loadRecording: (path: string) => loadRecording(a.here.at(path)) };
  const run = runInThisContext(`(require, test, expect) => { ${example} }`) as (
    ...globals: unknown[]
  ) => void;
  const runTest = (_: string, body: () => void) => {
    expect(body).toThrow('a linearizable history');
  };
  run(() => library, runTest, expect);
});

describeInBrowser('the viewer', () => {
  const tab = tabPerTest();

  test('shows a window of a recorded cluster, and explains its events', async () => {
    staleReadIncident({ ids: ['east', 'west', 'north'] }).save(a.here.at('rec'));
    const { stdout } = await runCli(a.here, 'view', 'rec', '--from', '2.9s', '--no-open');
    expect(stdout).toContain('Wrote rec.run.html');
    expect(statSync(a.here.at('rec.run.html')).mode & 0o777).toBe(0o600);
    const { page } = tab;
    await page.goto(pathToFileURL(a.here.at('rec.run.html')).href);
    await page.locator('.shown').waitFor();
    expect(await page.locator('.verdict').textContent()).toMatch(/The window lasts.*n\d+ is west/);
    await page.locator('.slider').fill((await page.locator('.slider').getAttribute('max'))!);
    await page.locator('.keys tr', { hasText: /^cart/ }).waitFor();
    await page.locator('.key').fill('cart');
    await page.locator('.back').click();
    await page.getByText('Full explanation').click();
    await page.locator('.story pre', { hasText: 'The read is stale' }).waitFor();
  });
});
