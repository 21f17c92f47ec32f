/** The shipped scenarios reach every kind of write. */

import { readFileSync } from 'node:fs';
import { createApplication } from '../../../src/application/create-application';
import { RunEvaluator } from '../../../src/run/run-evaluator';
import { generateCommand } from '../../../src/application/workload/commands';
import { SCRIPTS, TRANSACTIONS } from '../../../src/application/simulated-server/procedures';
import {
  ACTIONS,
  type Change,
  CONDITIONS,
  EXPIRIES,
  RETURNS,
} from '../../../src/hash-table/data/change';
import type { StoreAnsweredEvent } from '../../../src/hash-table/messages/store-events';
import { ClientSession } from '../../../src/node/redis/commands/client-session';
import { COMMAND_KINDS } from '../../../src/scenario/sections/clients';
import type { Script } from '../../../src/scenario/sections/workload';
import { RandomRoot } from '../../../src/simulation/random';
import { pinnedScenarioOf } from '../../support/pinned-settings';

const fileOf = (name: string) => readFileSync(`testcases/${name}.yaml`, 'utf8');

function run(text: string) {
  const scenario = pinnedScenarioOf(text);
  const evaluator = new RunEvaluator(scenario);
  const answers: StoreAnsweredEvent[] = [];
  const retriers = new Set<number>();
  const application = createApplication(scenario, '1', [
    ...evaluator.sinks,
    { kinds: ['answered'], on: ({ data }) => void answers.push(data as StoreAnsweredEvent) },
    {
      kinds: ['retried'],
      on: ({ data }) => void retriers.add((data as StoreAnsweredEvent).client),
    },
  ]);
  application.advance();
  const verdicts = evaluator.finish(application.run()).expected!.map(({ verdict }) => verdict);
  expect(verdicts.filter((each) => each.verdict !== 'pass')).toEqual([]);
  return { answers, retriers: [...retriers].sort() };
}

test('the production scenario generates every condition, action, expiry and result', () => {
  const { clients } = pinnedScenarioOf(fileOf('production')).workload as Script;
  const draw = new RandomRoot('1').stream('test');
  const input = {
    below: (count: number) => draw.below(count),
    now: 0,
    value: '1',
    seen: '2',
    acquired: undefined,
  };
  const changes = COMMAND_KINDS.filter((kind) => (clients!.mix[kind] ?? 0) > 0).flatMap((kind) =>
    Array.from({ length: 200 }, () => generateCommand(kind, input).change),
  );
  const generated = (field: keyof Change) => new Set(changes.map((change) => change[field]));
  expect(generated('condition')).toEqual(new Set(CONDITIONS));
  expect(generated('action')).toEqual(new Set(ACTIONS));
  expect(generated('expiry')).toEqual(new Set(EXPIRIES));
  expect(generated('returns')).toEqual(new Set(RETURNS));
  expect(clients).toMatchObject({ libraryCount: 2, grpcCount: 1, count: 4 });
});

test('every kind of client gets commands applied, and only gRPC clients retry with an ID', () => {
  const { answers, retriers } = run(fileOf('commands').replace('timeout: 40ms', 'timeout: 25ms'));
  const applied = answers.filter(({ result }) => result?.status === 'applied');
  expect(new Set(applied.map(({ client }) => client))).toEqual(new Set([1, 2, 3, 4, 5]));
  expect(new Set(applied.map(({ command }) => command!.change.action))).toEqual(new Set(ACTIONS));
  expect(applied.map(({ command }) => command!.name)).toEqual(
    expect.arrayContaining(['lock', 'extendLock', 'unlock', 'EXPIRE']),
  );
  expect(retriers).toEqual([3, 4, 5]);
});

test.each(['log', 'lsm'])('every script and transaction is answered with %s storage', (kind) => {
  const text = fileOf('scripts').replace('preset: production', `$&, storage: { kind: ${kind} }`);
  const procedures = run(text).answers.filter(({ command }) => command?.name.match(/^E(VAL|XEC)/));
  const names = procedures.flatMap(({ command, result }) => (result ? command!.name : []));
  expect(new Set([...names, 'EVAL other key'])).toEqual(
    new Set([...SCRIPTS, ...TRANSACTIONS].map(({ name }) => name)),
  );
  const watched = procedures.filter(({ command }) => command!.watch !== undefined);
  expect(new Set(watched.map(({ outcome }) => outcome))).toEqual(new Set(['ok', 'fail']));
});

describe('the Redis sessions of library clients', () => {
  const text = `
duration: 5s
cluster: { nodes: 3, preset: production }
workload:
  { clients: 2, libraryClients: 2, from: 2s, ratePerClient: 40/s, keys: 1, mix: { transaction: 100% } }
expect: [linearizable]
`;
  afterEach(() => jest.restoreAllMocks());

  test('serve overlapping transactions', () => {
    const watched = run(text).answers.filter(({ command }) => command?.watch !== undefined);
    expect(new Set(watched.map(({ outcome }) => outcome))).toEqual(new Set(['ok', 'fail']));
  });

  test('fail a run if a watch survives EXEC', () => {
    jest.spyOn(ClientSession.prototype, 'endTransaction').mockImplementation(function (
      this: ClientSession,
    ) {
      this.transaction = undefined;
    });
    expect(() => run(text)).toThrow(/aborted without a WATCH|unexpected reply/);
  });
});

test('gRPC clients retry their writes without atomic operations', () => {
  expect(run(fileOf('grpc-retries')).retriers).toEqual([1, 2, 3, 4]);
});

test.each([
  ['nodes: 3, replication: {}', 'grpcClients: 1', 'needs `preset: production`'],
  ['nodes: 3, replication: {}', 'mix: { lock: 100% }', 'lock needs `preset: production`'],
  ['nodes: 3, preset: production', 'libraryClients: 2, grpcClients: 1', 'must not exceed the 2'],
  [
    'nodes: 3, preset: production, replication: { clock: vector }',
    'mix: { expire: 100% }',
    'expire cannot be combined with `clock: vector`',
  ],
])('a cluster with %s rejects %s', (cluster, workload, problem) => {
  const text = `duration: 1s\ncluster: { ${cluster} }\nworkload: { clients: 2, thinkTime: 1s, ${workload} }`;
  expect(() => pinnedScenarioOf(text)).toThrow(problem);
});
