/** Confirms what `explain` claims about generated faults, with reruns that share none of its code. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Expectations } from '../../../src/analysis/checks/expectations';
import type { Cause } from '../../../src/explain/cause/cause-finder';
import { History } from '../../../src/history/history';
import type { Verdict } from '../../../src/history/verdict';
import { drive } from '../../../src/run/drive';
import { runToEnd } from '../../../src/run/run-to-end';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { withoutRepetition } from '../../../src/scenario/model/step-ids';
import { runSeed } from '../../../src/search/seeds/seed-run';
import { materialize } from '../../../src/search/shrink/materialize';
import { ROOT, tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';
import { sweep } from '../../support/trials';
import { WEAK } from '../../support/weak-store';
import { scenarioOf } from '../../support/yaml-files';

const a = tempDirectoryPerTest();

const CHECK = 'acknowledgedWritesSurvive';
const KINDS = ['partition', 'pause', 'restart'] as const;

interface Document extends Verdict {
  readonly cause: Cause;
  readonly sections: readonly { readonly role: string; readonly lines: readonly string[] }[];
  readonly again: string;
  readonly reducedAgain: string;
}

const argsFor = (seed: string) => [
  'explain',
  'x.yaml',
  '--seed',
  seed,
  '--fault-kinds',
  KINDS.join(),
];

async function explain(...args: string[]): Promise<Document> {
  a.here.write('x.yaml', WEAK);
  return (await runCli(a.here, ...args, '--json')).json() as Document;
}

function check(scenario: Scenario, seed: string) {
  const checks = new Expectations({ ...scenario, expect: [{ check: CHECK }] });
  const history = new History('messages');
  const run = runToEnd(scenario, seed, [...checks.sinks, history]);
  const [{ verdict }, problems] = checks.evaluate(run)[0]!;
  const tick = history.at((verdict.evidence[0] ?? 1) - 1)!.time;
  return { run, tick, code: verdict.verdict === 'fail' ? problems[0]!.code : undefined };
}

const headlineOf = ({ sections }: Document) => sections.find(({ role }) => role === 'headline')!;

test.each(sweep(['3'], ['1', '2', '4', '5', '6', '7', '8', '9']))(
  'the claims about seed %s',
  async (seed) => {
    const { scenario } = drive(runSeed({ scenario: scenarioOf(WEAK, seed), seed }, KINDS));
    const original = check(scenario, seed);
    const { cause, verdict } = await explain(...argsFor(seed), '--check', CHECK);
    expect(verdict === 'fail').toBe(original.code !== undefined);
    if (verdict !== 'fail') return;
    const whole = materialize(original.run);
    const codeWithout = (ids: readonly string[]) =>
      check(
        { ...whole, faults: whole.faults.filter(({ id }) => !ids.includes(withoutRepetition(id))) },
        seed,
      ).code;
    expect(cause.untested).toEqual([]);
    expect(codeWithout(cause.notNeeded)).toBe(original.code);
    for (const step of cause.steps) {
      expect(codeWithout([...cause.notNeeded, step])).not.toBe(original.code);
      const { at } = original.run.plan.faults.find(({ id }) => withoutRepetition(id) === step)!;
      expect(at).toBeLessThanOrEqual(original.tick);
    }
  },
);

test('the text, its event IDs and its command belong to the reduced run', async () => {
  const document = await explain(...argsFor('3'), '--check', CHECK, '--svg', 'x.svg');
  expect(document.cause.notNeeded.length).toBeGreaterThan(20);
  const args = document.reducedAgain.split(' ').slice(1);
  const [text] = headlineOf(document).lines;
  expect(headlineOf(await explain(...args)).lines).toEqual([text]);
  const [start, id] = /^At .*? \(event (\d+)\), .*?\)/.exec(text!)!;
  const ofEvent = await explain(...args.slice(0, -2), '--event', id!);
  expect(headlineOf(ofEvent).lines[0]).toContain(start);
  // The verdict is that of the run that the user named.
  const named = await explain(...argsFor('3'), '--event', String(document.evidence[0]));
  expect(headlineOf(named).lines[0]).toContain('The read is stale');
  expect(document.again).not.toContain('--only-steps');
  const referrals = document.sections
    .flatMap(({ lines }) => lines)
    .join()
    .match(/\S+ \S+ --event/g);
  expect(new Set(referrals)).toEqual(new Set([`${args.slice(-4, -2).join(' ')} --event`]));
  await runCli(a.here, 'view', ...args.slice(1, -2), '--no-open', '--out', 'x.html');
  const page = a.here.read('x.html');
  expect(page).toContain(document.cause.steps[0]);
  expect(page).not.toContain(`"${document.cause.notNeeded[0]!}"`);
});

test.each(['0', '3-2', '1,,2', '9999', 'all'])('--only-steps %s is rejected', async (steps) => {
  a.here.write('x.yaml', WEAK);
  const { code, stderr } = await runCli(a.here, ...argsFor('3'), '--only-steps', steps);
  expect(code).toBe(2);
  expect(stderr).toMatch(/--only-steps: must be positions from 1 to \d+, such as/);
});

const MEASURE = "host.measure('depth', message.depth + 1);";

test.each([
  ['noCycle', '1', MEASURE],
  ['too deep', '4', "if (message.depth > 1) throw new Error('too deep');"],
])(
  'a schedule that ends in "%s" is explained by the run that shrink saves',
  async (end, seed, line) => {
    const tree = readFileSync(join(ROOT, 'examples/spanning-tree.ts'), 'utf8');
    a.here.write(
      'x.ts',
      tree.replace('node < host.self', 'node !== host.self').replace(MEASURE, line),
    );
    a.here.write('y.yaml', 'protocol: ./x.ts\nduration: 10s\ncluster: { nodes: 5 }');
    const document = await explain('explain', 'y.yaml', '--faults', '--seed', seed);
    const [, after, before] = /(\d+) steps, shrunk from (\d+)/.exec(
      document.sections[0]!.lines[0]!,
    )!;
    const { stdout } = await runCli(a.here, ...document.reducedAgain.split(' ').slice(1));
    expect(stdout).toMatch(new RegExp(`reduced ${before!} steps.* to ${after!} steps`));
    const saved = await explain('explain', 'shrunk/shrunk.yaml', '--no-reruns');
    expect(headlineOf(document).lines).toEqual(headlineOf(saved).lines);
    expect(JSON.stringify(document.sections)).toContain(end);
    expect(JSON.stringify(document.sections)).not.toContain('--event');
  },
);
