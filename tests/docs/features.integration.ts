/** Runs every command of the feature page, and looks for the output that the page shows. */

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { ENVIRONMENT, ROOT, TempDirectory } from '../support/cli-program';
import { readDocument } from '../support/documents';
import { freePorts } from '../support/free-port';
import { runCliCommand } from '../support/run-cli';
import { sweep } from '../support/trials';

/** The page uses ports 7000 to 7009, and the same ports plus 100. */
const PORTS = /\b7[01]0\d\b/g;
const ROWS = readDocument('docs/features.md')
  .split('\n')
  .filter((line) => line.startsWith('| ') && !line.startsWith('| Capability'))
  .map((line) => {
    const [, command = '', output = ''] = / \| `(.+)` \| `(.+)` \|$/.exec(line)!;
    return { command: command.replaceAll('\\|', '|'), output };
  });
/** Only `make test-slow` runs these. The suites of the debugging guide and of Chord cover them. */
const SLOW = /(ring-store\/system|chord\/churn)\.yaml .*--faults/;
const isSlow = ({ command }: { command: string }) => SLOW.test(command);
const QUICK_ROWS = ROWS.filter((row) => !isSlow(row));

const here = new TempDirectory();
const servers: ChildProcess[] = [];
let firstPort: number;

beforeAll(async () => {
  firstPort = await freePorts(10, 100);
  symlinkSync(`${ROOT}/examples`, here.at('examples'));
  mkdirSync(here.at('node_modules'));
  symlinkSync(ROOT, here.at('node_modules', 'ringsim'));
});

afterAll(async () => {
  const running = servers.filter(({ exitCode }) => exitCode === null);
  const closed = running.map((server) => new Promise((resolve) => server.once('close', resolve)));
  for (const { pid } of running) process.kill(-pid!, 'SIGTERM');
  await Promise.all(closed);
  here.remove();
});

/** Starts a server in its own process group, and resolves once it has printed `output`. */
function startServer(command: string, output: string): Promise<string> {
  const server = spawn('sh', ['-c', command], { cwd: here.path, env: ENVIRONMENT, detached: true });
  servers.push(server);
  let printed = '';
  return new Promise((resolve, reject) => {
    for (const stream of [server.stdout, server.stderr]) {
      stream.on('data', (chunk) => {
        printed += String(chunk);
        if (printed.includes(output)) resolve(printed);
      });
    }
    server.once('close', () => {
      reject(new Error(`the server exited:\n${printed}`));
    });
  });
}

async function run(command: string, output: string): Promise<string> {
  if (command.endsWith(' &')) return startServer(command.slice(0, -2), output);
  const needsShell = !command.startsWith('./Application') || /[|&]/.test(command);
  const { code, stdout, stderr } = needsShell
    ? here.shell(command)
    : await runCliCommand(here, command);
  const showsFailure = /failed(?! as expected)|not linearizable/.test(output);
  expect({ code, stderr }).toMatchObject({ code: showsFailure ? 1 : 0 });
  return stdout;
}

test.each(sweep(QUICK_ROWS, ROWS.filter(isSlow)))('$command', async ({ command, output }) => {
  const local = command.replace(PORTS, (port) => String(firstPort + Number(port) - 7000));
  expect((await run(local, output)).replace(/\s+/g, ' ')).toContain(output);
});
