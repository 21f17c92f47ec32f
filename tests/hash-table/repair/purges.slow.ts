/** Purges that overlap other work, and the check of the Purge lemma. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PurgeParticipant } from '../../../src/hash-table/repair/purge-participant';
import { TombstoneGc } from '../../../src/hash-table/repair/tombstone-gc';
import { StreamSessions } from '../../../src/hash-table/streaming/sessions';
import { runToEnd } from '../../../src/run/run-to-end';
import { Expectations } from '../../../src/analysis/checks/expectations';
import { patchMethod } from '../../support/patch-method';
import { scenarioOf } from '../../support/yaml-files';

const DIRECTORY = join(__dirname, 'purges');

afterEach(() => jest.restoreAllMocks());

function run(file: string) {
  const scenario = scenarioOf(readFileSync(join(DIRECTORY, file), 'utf8'));
  const checks = new Expectations(scenario);
  let purges = 0;
  const record = runToEnd(scenario, '1', [
    ...checks.sinks,
    { kinds: ['purged'], on: () => purges++ },
  ]);
  const unmet = checks.finish(record).filter(({ verdict }) => verdict.verdict !== 'pass');
  return { problems: unmet.map(({ verdict }) => verdict.reason), purges };
}

test.each(readdirSync(DIRECTORY))('%s purges the key, which stays deleted', (file) => {
  const { problems, purges } = run(file);
  expect(problems).toEqual([]);
  expect(purges).toBeGreaterThanOrEqual(3);
});

function withArguments<T>(
  owner: { prototype: T & object },
  method: string,
  change: (self: T, args: unknown[]) => unknown[],
) {
  patchMethod(owner, method, (original) => {
    return function (this: T, ...args: unknown[]): unknown {
      return original.call(this, ...change(this, args));
    };
  });
}

const BUGS = {
  'replicas ignore the epoch': () => {
    withArguments(PurgeParticipant, 'onTombstones', ({ view }, args) => {
      view.epoch = () => 1;
      return args;
    });
  },
  'any record of the version acknowledges': () => {
    withArguments(TombstoneGc, 'onHeld', (gc, [from, entries, scope]) => {
      const { view } = (gc as unknown as { local: PurgeParticipant }).local;
      return [from, entries, scope ?? { epoch: view.epoch(), pass: 0 }];
    });
    withArguments(TombstoneGc, 'finishPhase', skipSecondPass);
  },
  'a ring change does not restart the purge': () => {
    patchMethod(TombstoneGc, 'onRing', () => () => undefined);
    withArguments(TombstoneGc, 'finishPhase', skipSecondPass);
  },
  'there is no second pass': () => {
    withArguments(TombstoneGc, 'finishPhase', skipSecondPass);
  },
  'a rebuild trusts its ring': () => {
    withArguments(StreamSessions, 'begin', (_, [asked, ranges]) => [
      { ...(asked as object), onAnswer: undefined },
      ranges,
    ]);
  },
};

function skipSecondPass(_: TombstoneGc, [key, kind]: unknown[]): unknown[] {
  return [key, kind === 'store' ? 'confirm' : kind];
}

test.each([
  ['replicas ignore the epoch', 'with-old-ring', 'while n4 still had the value'],
  ['any record of the version acknowledges', 'of-unexpired-value', 'while n4 still had the value'],
  ['a ring change does not restart the purge', 'during-join', 'while n4 still had the value'],
  ['there is no second pass', 'with-lost-disk', 'while n1 still had the value'],
  ['a rebuild trusts its ring', 'rebuild-from-former-replica', 'n1 stored a value after'],
] as const)('the Purge lemma fails if %s', (bug, name, problem) => {
  BUGS[bug]();
  expect(run(`${name}.yaml`).problems).toContainEqual(
    expect.stringMatching(`the Purge lemma fails for "k".*${problem}`),
  );
});
