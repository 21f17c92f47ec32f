import { runScenario } from '../../../../src';
import { storeErrorOf } from '../../../../src/analysis/trackers/redis-calls';
import { Dispatcher } from '../../../../src/hash-table/requests/dispatcher';
import { failure } from '../../../../src/hash-table/requests/command';
import { KeyState } from '../../../../src/hash-table/requests/linearizable/key-state';
import type { RequestContext } from '../../../../src/hash-table/requests/request-context';
import { clientAddress } from '../../../../src/host/base/address';
import { createView } from '../../../../src/host/base/events';
import type { ClientReply } from '../../../../src/hash-table/messages/client-messages';
import {
  multiWriteError,
  readError,
  writeError,
} from '../../../../src/node/redis/commands/error-replies';
import { healthyQuorumServes } from '../../../definitions/clients/healthy-quorum';
import { eventsOf } from '../../../definitions/definition';
import { edited, logOf, verdictsOf } from '../../../definitions/logs';
import { patchMethod } from '../../../support/patch-method';
import { problemsIn, scenarioOf } from '../../../support/yaml-files';

afterEach(() => jest.restoreAllMocks());

/** The only requests are those of the bursts, and they go to n1. */
function fileWith(check: string, faults: string, extra = '', clients = 'clients: 1'): string {
  return `duration: 14s
cluster: { nodes: 3, preset: production }
workload: { ${clients}, from: 2s, to: 2s, thinkTime: 1s, timeout: 10s, mix: { read: 100% } }
faults: [${faults}]
expect: [${check}]
${extra}`;
}

function verdictOf(...file: Parameters<typeof fileWith>): string {
  const { verdict, reason } = runScenario(scenarioOf(fileWith(...file))).expected[0]!.verdict;
  return `${verdict}: ${reason}`;
}

function delayCommands(ticks: number): void {
  patchMethod(Dispatcher, 'submit', (original) => {
    return function (...call) {
      const { context } = this as unknown as { context: RequestContext };
      context.after(ticks, () => void original.apply(this, call));
    };
  });
}

describe('healthyQuorumStaysFast, if each command takes 300 ms longer', () => {
  const SICK = '{ at: 2s, crash: n3 }';
  const writes = (at: string, keys: string, over = '3s') =>
    `{ at: ${at}, burst: { clients: [c1], keys: [${keys}], over: ${over} } }`;
  beforeEach(() => {
    delayCommands(300);
  });

  test.each([
    ['fail', 'two slow requests', writes('8s', 'a, b'), ''],
    ['pass', 'one', writes('8s', 'a'), ''],
    ['pass', 'several at once', writes('8s', 'a, b, c', '100ms'), ''],
    ['pass', 'several soon after the fault', writes('3s', 'a, b, c, d, e', '5500ms'), ''],
    ['pass', 'a slow network', writes('8s', 'a, b'), 'network: { latency: 30ms }'],
    ['unknown', 'a hot key', writes('8s', 'a, a, a, a', '400ms'), ''],
  ])('gives %s for %s', (verdict, _, load, extra) => {
    expect(verdictOf('healthyQuorumStaysFast', `${SICK}, ${load}`, extra)).toMatch(`${verdict}: `);
  });
});

describe('a pipeline', () => {
  const pipeline = (count: number) =>
    `{ at: 3s, burst: { clients: [c1], count: ${count}, pipeline: true } }`;

  test('fails healthyQuorumServes if its commands are slow, unlike concurrent commands', () => {
    delayCommands(1_000);
    expect(verdictOf('healthyQuorumServes', pipeline(6))).toMatch(/^fail: .*\(overloaded\)/);
    expect(verdictOf('healthyQuorumServes', pipeline(6).replace('true', 'false'))).toMatch(/^pass/);
  });

  test('may fail if it is too long for its network', () => {
    expect(verdictOf('healthyQuorumServes', pipeline(30), 'network: { latency: 100ms }')).toMatch(
      /^pass: .*excused/,
    );
  });

  test('needs a client without the library', () => {
    const file = fileWith('linearizable', pipeline(2), '', 'clients: 1, libraryClients: 1');
    expect(problemsIn(file)).toEqual([expect.stringContaining('c1 cannot pipeline')]);
  });
});

describe('a library call that keeps starting over after `stale`', () => {
  const verdictWith = (grace: string) => {
    // A replica rejects old writes only while it has recently purged a tombstone.
    const writes = [
      '{ at: 2500ms, burst: { clients: [c2], operations: [put], count: 1 } }',
      '{ at: 3s, burst: { clients: [c2], operations: [delete], count: 1 } }',
      '{ at: 3200ms, burst: { clients: [c1], operations: [increment], count: 1 } }',
    ].join();
    const clients = 'clients: 2, libraryClients: 1';
    const file = fileWith('healthyQuorumServes', writes, 'network: { latency: 20ms }', clients);
    const replication = `preset: production, replication: { tombstoneGrace: ${grace} }`;
    const log = logOf(file.replace('preset: production', replication));
    const timedOut = { time: 13_200, data: { client: 1, reason: '' } };
    expect(eventsOf(log, 'answered').at(-1)).toMatchObject(timedOut);
    const { verdict } = verdictsOf(log, log.scenario.expect)[0]!;
    expect(healthyQuorumServes(log) === 'fail').toBe(verdict === 'fail');
    return verdict;
  };

  test('may time out if each attempt outlasts half of the grace period', () => {
    expect(verdictWith('150ms')).toBe('pass');
  });

  test('fails healthyQuorumServes if the attempts were not that old', () => {
    patchMethod(KeyState, 'find', () => () => 'missing');
    expect(verdictWith('1s')).toBe('fail');
  });
});

describe('the Redis commands of a program', () => {
  const served = (reply: string) => ({ isError: true, reply: reply.slice(1).trimEnd() }) as never;
  const NO_QUORUM = writeError(failure('unknown', 'no quorum'))!;

  test.each([
    [NO_QUORUM, 'no quorum'],
    [writeError(failure('fail', 'overloaded'))!, 'overloaded'],
    [writeError(failure('fail', 'out of memory'))!, 'out of memory'],
    [readError(failure('fail', 'clock skew'))!, 'clock skew'],
    [multiWriteError(['a', 'b'], [failure('ok', ''), failure('fail', 'stale')])!, 'stale'],
    ['-ERR value is not an integer or out of range', undefined],
  ])('%j has the reason %s', (reply, reason) => {
    expect(storeErrorOf(served(reply))).toBe(reason);
  });

  test.each([
    ['fail', 'n3'],
    ['unknown', 'n1'],
  ])('an error of n1 gives %s if %s is cut off', (verdict, node) => {
    const log = logOf(`duration: 4s
cluster: { nodes: 3, preset: production }
faults: [{ at: 2s, link: { from: ${node}, cut: true } }]`);
    const call = { call: 1, command: 'INCR', key: 'k', args: ['k'], from: 1 };
    const events = ['appCalled', 'appServed'].map((kind, i) =>
      createView({
        id: log.events.at(-1)!.id + 1 + i,
        time: 3_999,
        node: clientAddress(1),
        kind,
        data: { ...call, ...(served(NO_QUORUM) as object) },
      }),
    );
    expect(
      verdictsOf({ ...log, events: [...log.events, ...events] }, [
        { check: 'healthyQuorumServes' },
      ]),
    ).toMatchObject([{ verdict }]);
  });
});

test('lemmasHold fails if a put of the library is acknowledged under two versions', () => {
  const puts = '{ at: 3s, burst: { clients: [c1], operations: [put], count: 2, over: 1s } }';
  const log = logOf(fileWith('lemmasHold', puts, '', 'clients: 1, libraryClients: 1'));
  const [first, second] = eventsOf(log, 'sent').filter(
    ({ time, data }) => time >= 3_000 && (data as ClientReply | undefined)?.step === 'clientCommit',
  );
  const { request } = first!.data as ClientReply;
  const again = edited(second!, { data: { ...second!.data, request } });
  const events = log.events.map((event) => (event === second ? again : event));
  expect(verdictsOf(log, log.scenario.expect)[0]!.verdict).toBe('pass');
  expect(verdictsOf({ ...log, events }, log.scenario.expect)[0]!.reason).toMatch(
    /^the Once lemma .* acknowledged a write of c1 under a second version/,
  );
});
