/** Follows the same bugs, stated in every way that a test can, from the search to the viewer. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { BROWSER, openPage, startBrowser } from '../support/browser';
import { JestProject, type TestResult } from './support/jest-project';
import { runCli } from '../support/run-cli';
import { sweep } from '../support/trials';

/** A heartbeat protocol that removes a member after `limit` ticks of silence. */
const protocol = (limit: number, invariants = '') => `
module.exports = require('ringsim').membershipProtocol({
  name: 'beats',
  messages: { beat: { fields: {} } },
  noticeTicks: () => 4000,
  invariants: { ${invariants} },
  create(host, { nodes }) {
    const heard = new Map();
    let removals = 0;
    (function loop() {
      host.setTimer(500, loop);
      for (const node of nodes) if (node !== host.self) host.send(node, { kind: 'beat' });
      for (const [node, at] of heard) {
        if (host.monotonicNow() - at <= ${limit}) continue;
        heard.delete(node);
        removals++;
        host.updateView(node, 'removed');
      }
    })();
    return {
      inspect: () => ({ removals }),
      onMessage(from) {
        heard.set(from, host.monotonicNow());
        host.updateView(from, 'alive');
      },
    };
  },
});`;

const MODULES = {
  'hasty.js': protocol(3000),
  'guarded.js': protocol(
    3000,
    'keepsMembers: (_, { byAddress }) => [...byAddress.values()].every((node) => !node.removals)',
  ),
  'forgetful.js': protocol(Infinity),
};

const BUGS = {
  removal: {
    keys: '',
    module: 'hasty',
    fault: 'partition',
    cause: /timer .{0,20}⇒ (removals: 0 → \d; )?removed/,
  },
  guarded: {
    keys: '',
    module: 'guarded',
    fault: 'partition',
    cause: /violated.{0,20}keepsMembers/,
  },
  // The added checks would find the bug before the assertion.
  kept: {
    keys: "skipChecks: ['failedRemoved', 'viewsAgree'],",
    module: 'forgetful',
    fault: 'crash',
    cause: /n\d:? crash/,
  },
  stale: {
    keys: `replication: { r: 1, w: 1 }, workload: { operations: [
      { at: '1s', operation: 'put', key: 'k', value: 'old', coordinator: 'n1' },
      { at: '2s', operation: 'read', key: 'k', coordinator: 'n1' },
      { at: '10s', operation: 'put', key: 'k', value: 'new', coordinator: 'n1' },
      { at: '11s', operation: 'read', key: 'k', coordinator: 'n3' } ] },`.replaceAll('\n', ''),
    module: undefined,
    fault: 'partition',
    cause: /The read is stale/,
  },
};

/** The bug, how the test states it, the check that must fail, and the assertion. */
type Case = readonly [keyof typeof BUGS, string, string, string];

const CASES = sweep<Case>(
  [
    ['removal', 'matcher', 'noFalseRemovals', 'expect(run).not.toHaveFalseRemovals()'],
    ['removal', 'expect', 'assertion', "expect(run.events.where({ kind: 'removed' })).toEqual([])"],
    ['guarded', 'invariant', 'invariants', 'expect(run.now).toBeGreaterThan(0)'],
  ],
  [
    ['removal', 'listed', 'noFalseRemovals', ''],
    ['kept', 'listed', 'failedRemoved', ''],
    ['kept', 'matcher', 'failedRemoved', 'expect(run).failedRemoved()'],
    [
      'kept',
      'expect',
      'assertion',
      "const removed = run.events.where({ kind: 'removed' }).map(({ member }) => member); for (const { node } of run.events.where({ kind: 'crashed' })) expect(removed).toContain(node)",
    ],
    ['stale', 'listed', 'acknowledgedWritesSurvive', ''],
    ['stale', 'matcher', 'acknowledgedWritesSurvive', 'expect(run).acknowledgedWritesSurvive()'],
    [
      'stale',
      'expect',
      'assertion',
      "const [, , put, read] = run.operations; if (put.outcome === 'ok') expect(read.value).not.toBe('old')",
    ],
  ],
);

function testFile([bug, form, check, body]: Case): string {
  const { keys, module, fault } = BUGS[bug];
  const listed = form === 'listed' ? `expect: ['${check}']` : '';
  const plugins = module === undefined ? '' : `protocol: require('./${module}')`;
  return `const scenario = require('ringsim').cluster({ duration: '20s', nodes: 3, ${keys} ${listed} }, { ${plugins} });
test.search(scenario, { seeds: 50, faults: ['${fault}'] }, ${body && `(run) => {\n${body} }`});`;
}

let project: JestProject;
let results: Map<string, TestResult>;
let browser: Browser | undefined;

beforeAll(async () => {
  const tests = CASES.map((each) => [`${each[0]}-${each[1]}.test.js`, testFile(each)] as const);
  project = new JestProject({ ...MODULES, ...Object.fromEntries(tests) });
  results = project.run();
  if (BROWSER !== undefined) browser = await startBrowser();
});

afterAll(async () => {
  await browser?.close();
  project.remove();
});

const oneLine = (text: string) => text.replace(/\s+/g, ' ');
const fileIn = (report: string) => /View: npx ringsim view (\S+)/.exec(report)![1]!;
const reportOf = (name: string, among = results) =>
  [...among].find(([key]) => key.startsWith(`${name}.test.js`))![1].failureMessages[0]!;

async function ringsim(...args: string[]) {
  const { code, stdout, stderr } = await runCli(project, ...args);
  return { status: code, text: oneLine(stdout + stderr) };
}

/** Returns the text of the viewer's page, once it has an element. */
async function view(file: string, selector: string): Promise<string> {
  await ringsim('view', file, '--out', 'run.html', '--no-open');
  const page = await openPage(browser!);
  await page.goto(pathToFileURL(join(project.path, 'run.html')).href);
  await page.waitForSelector(selector);
  const text = await page.innerText('body');
  await page.close();
  return oneLine(text);
}

const inBrowser = BROWSER === undefined ? test.skip : test;

describe.each(CASES)('%s, stated as %s', (bug, form, check) => {
  const name = `${bug}-${form}`;
  const { cause } = BUGS[bug];

  test('fails alike in the search, the shrunk file and explain', async () => {
    const report = reportOf(name);
    expect(report).toMatch(check === 'assertion' ? 'the assertion failed' : `${check}: failed`);
    expect(report).toContain('Minimal scenario');
    expect(oneLine(report)).toMatch(cause);
    const run = await ringsim('run', fileIn(report), '--no-logs');
    expect([run.status, run.text]).toEqual([1, expect.stringContaining(`${check}: failed`)]);
    const { text } = await ringsim('explain', fileIn(report));
    const source = check === 'assertion' ? `${name}.test.js:3: expect(` : '';
    expect(text).toContain(`${check}: failed: ${source}`);
    expect(text).toMatch(cause);
  });

  inBrowser('opens in the viewer on that failure', async () => {
    const text = await view(fileIn(reportOf(name)), 'h2.fail');
    expect(text).toMatch(new RegExp(`The run failed .*${check}`));
    expect(text).toMatch(cause);
  });
});

const PINNED_REPLAY = 'removal-expect';
const OTHER_REPLAYS = CASES.map(([bug, form]) => `${bug}-${form}`).filter(
  (name) => name !== PINNED_REPLAY,
);

test.each(sweep([PINNED_REPLAY], OTHER_REPLAYS))('the replay of %s fails alike', (name) => {
  const report = reportOf(name);
  // The file's name is a digest of its contents.
  const replay = /Replay: ((?:.*\\\n)*.*)/.exec(report)![1]!;
  expect(fileIn(reportOf(name, project.shell(replay)))).toBe(fileIn(report));
});

function runFixed(name: string) {
  const saved = readFileSync(join(project.path, fileIn(reportOf(name))), 'utf8');
  writeFileSync(join(project.path, 'fixed.yaml'), saved.replace('../hasty', './forgetful'));
  return ringsim('run', 'fixed.yaml');
}

test('after a fix, the file of a matcher passes', async () => {
  expect((await runFixed('removal-matcher')).status).toBe(0);
});

inBrowser('after a fix, the file of an assertion says that the run has changed', async () => {
  const words = 'the run has changed since the assertion at removal-expect.test.js:3 failed';
  expect((await runFixed('removal-expect')).status).toBe(3);
  expect((await ringsim('explain', 'fixed.yaml')).text).toContain(words);
  expect(await view('fixed.yaml', 'text=The run left')).toContain(words);
});
