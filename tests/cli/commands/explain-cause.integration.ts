import type { Cause } from '../../../src/explain/cause/cause-finder';
import { writeProtocol } from '../../run/lonely-protocol';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';

const a = tempDirectoryPerTest();

const WIPE = `duration: 8s
cluster: { nodes: 3, replication: {} }
workload:
  operations:
    - { at: 3s, operation: put, key: k, value: v }
    - { at: 7s, operation: read, key: k }
faults:
  - { id: nap, at: 1s, pause: { nodes: n2, for: 100ms } }
  - { id: wipe, at: 4s, crash: { nodes: [n1, n2, n3], restartAfter: 100ms, wipe: true } }
expect: [acknowledgedWritesSurvive]
`;

interface Document {
  readonly cause: Cause | null;
  readonly sections: readonly { readonly role: string; readonly lines: readonly string[] }[];
}

async function explain(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runCli(a.here, 'explain', ...args);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  return stdout;
}

async function explainAsJson(...args: string[]): Promise<Document> {
  return JSON.parse(await explain(...args, '--json')) as Document;
}

test('the text begins with the cause, and --json has it with the same sentences', async () => {
  a.here.write('x.yaml', WIPE);
  const text = await explain('x.yaml', '--full');
  expect(text).toMatch(
    /^Explaining [^]*?\n\nCause, confirmed by reruns of this seed:\n {2}step "wipe"/,
  );
  const document = await explainAsJson('x.yaml', '--svg', 'x.svg');
  expect(document).toMatchObject({
    version: 1,
    check: 'acknowledgedWritesSurvive',
    verdict: 'fail',
    diagram: 'x.svg',
    cause: { steps: ['wipe'], others: [], notNeeded: ['nap'], untested: [] },
  });
  expect(document.sections.slice(0, 2).map(({ role }) => role)).toEqual(['needs', 'headline']);
  const squeezed = (words: string) => words.replace(/\s+/g, ' ').trim();
  for (const line of document.sections.flatMap(({ lines }) => lines))
    expect(squeezed(text)).toContain(squeezed(line));
});

test('a saved run has the same cause', async () => {
  a.here.write('x.yaml', WIPE);
  await runCli(a.here, 'run', 'x.yaml', '--save', 'saved');
  expect((await explainAsJson('saved')).cause).toEqual((await explainAsJson('x.yaml')).cause);
});

test('--no-reruns and --event give no cause', async () => {
  a.here.write('x.yaml', WIPE);
  expect(await explain('x.yaml', '--no-reruns')).not.toContain('Cause');
  expect((await explainAsJson('x.yaml', '--no-reruns')).cause).toBeNull();
  expect(await explainAsJson('x.yaml', '--event', '50')).toMatchObject({ event: 50, cause: null });
});

describe('with a plug-in', () => {
  /** Without the crash, n1 hears of three peers. */
  function writeWithCrash(withoutCrash: string): void {
    writeProtocol(a.here, `console.log('tick'); if (peers === 3) { ${withoutCrash} }`);
    const faults = 'faults: [{ id: early, at: 0s, partition: { groups: [[n1], [n4]] } }]\n';
    a.here.write('x.yaml', a.here.read('x.yaml') + faults);
  }

  test('a rerun that throws is another failure, and its console stays out of the JSON', () => {
    writeWithCrash("throw new Error('no');");
    const { stdout } = a.here.shell(`'${process.execPath}' ./Application explain x.yaml --json`);
    expect((JSON.parse(stdout) as Document).cause).toMatchObject({
      steps: ['early'],
      without: [{ reason: 'the run throws an exception', isSameFailure: false }],
    });
  });

  test('an exception has a cause too', () => {
    writeProtocol(a.here, "if (peers < 3) throw new Error('alone');");
    const faults = [
      '{ id: nap, at: 1s, pause: { nodes: n2, for: 10ms } }',
      '{ id: early, at: 0s, partition: { groups: [[n1], [n4]] } }',
    ];
    a.here.write('x.yaml', `${a.here.read('x.yaml')}faults: [${faults.join(', ')}]\n`);
    expect(a.here.run('explain', 'x.yaml').stdout.replace(/\s+/g, ' ')).toMatch(
      /step "early" .* Without it, nothing throws\. Not needed: step "nap"\./,
    );
  });

  test('its console output appears once, as it does in a run', () => {
    writeWithCrash('');
    const ticksOf = (command: string) => {
      const line = `'${process.execPath}' ./Application ${command} 2>&1`;
      return a.here.shell(line).stdout.match(/\btick$/gm)!.length;
    };
    expect(ticksOf('explain x.yaml')).toBe(ticksOf('run x.yaml --no-logs'));
  });

  test('Ctrl-C stops the reruns, and the explanation says what they did not test', () => {
    writeWithCrash("process.kill(process.pid, 'SIGINT'); for (;;);");
    const { code, stdout, lastLine } = a.here.shell(
      `'${process.execPath}' ./Application explain x.yaml; exit $?`,
    );
    expect(code).toBe(130);
    expect(stdout).toContain('reruns of this seed stopped early:\n  Not tested: step "early".\n');
    expect(lastLine).toContain('Rerun: ');
  });
});
