import { loadScenario, runScenario } from '../../../../src';
import { Prober } from '../../../../src/membership/swim/prober';
import { HintedHandoff } from '../../../../src/hash-table/repair/hinted-handoff';
import { TombstoneGc } from '../../../../src/hash-table/repair/tombstone-gc';
import { ExpiryScheduler } from '../../../../src/hash-table/replica/expiry';
import { RingConsensus } from '../../../../src/hash-table/ring/consensus/ring-consensus';
import { Recovery } from '../../../../src/hash-table/store/recovery';
import { StreamSessions } from '../../../../src/hash-table/streaming/sessions';
import { EventCoverage } from '../../../../src/search/coverage/coverage';
import { generateScenario } from '../../../../src/search/generate/generate-scenario';
import { auditCheck } from '../../../support/audit-explanation';
import { ROOT } from '../../../support/cli-program';
import { pinnedScenarioOf } from '../../../support/pinned-settings';

const GRACE = 'replication: { tombstoneGrace: 10s }';
const FULL_DISK = `workload: { clients: 1, from: 1s, to: 2s, thinkTime: 100ms, mix: { put: 100% }, ttl: 3s }
faults: [{ at: 3s, disk: { nodes: n1, full: true } }, { at: 7s, disk: { nodes: n1, full: false } }]`;
const WIPED_SPARE = `faults: [{ at: 3s, removeOwner: n3 }, { at: 6s, crash: { nodes: n3, wipe: true, restartAfter: 1s } }]`;

function scenarioWith(rest: string, cluster = '') {
  return pinnedScenarioOf(`duration: 30s
cluster: { nodes: 4, preset: production, ${cluster} }
expect: [goesQuiet: { within: 15s }]
${rest}`);
}

function verdictOf(rest: string, cluster?: string): string {
  const { verdict, reason } = runScenario(scenarioWith(rest, cluster), { seed: '1' }).expected[0]!
    .verdict;
  return `${verdict}: ${reason}`;
}

const QUIET = /^pass: the cluster went quiet/;

afterEach(() => jest.restoreAllMocks());

test.each(['log', 'lsm'])('%s storage purges values that expired on a full disk', (kind) => {
  expect(verdictOf(FULL_DISK, `${GRACE}, storage: { kind: ${kind} }`)).toMatch(QUIET);
});

test('a removed node that loses its disk has nothing to rebuild', () => {
  expect(verdictOf(WIPED_SPARE)).toMatch(QUIET);
});

test.each([
  ...['heartbeat', 'swim', 'phi'].map((name) => `membership: { protocol: ${name} }`),
  'replication: { antiEntropy: { kind: full, every: 1s } }',
  'replication: { clock: vector }',
])('a cluster with %s goes quiet', (settings) => {
  expect(verdictOf(FULL_DISK, settings)).toMatch(QUIET);
});

describe('a failure names the node and', () => {
  test('an expired value, and its explanation lists the fault', () => {
    jest.spyOn(ExpiryScheduler.prototype, 'onExpiryFailed').mockImplementation();
    expect(verdictOf(FULL_DISK)).toMatch(/^fail: n1 had an unfinished expiry of "\w+" from/);
    expect(auditCheck(scenarioWith(FULL_DISK), '1', 'goesQuiet')).toEqual([]);
  });

  test('an overdue tombstone', () => {
    jest.spyOn(TombstoneGc.prototype, 'onGraceEnded').mockImplementation();
    expect(verdictOf(FULL_DISK, GRACE)).toMatch(/^fail: n\d had an unfinished purge of/);
  });

  test('a rebuild', () => {
    jest.spyOn(Recovery.prototype, 'isRebuilding', 'get').mockImplementation(function (
      this: Recovery,
    ) {
      return this.mayLackData;
    });
    expect(verdictOf(WIPED_SPARE)).toMatch(/^fail: n3 had an unfinished rebuild/);
  });

  test('a stream', () => {
    jest.spyOn(StreamSessions.prototype, 'onKeys').mockImplementation();
    expect(verdictOf('faults: [{ at: 3s, removeOwner: n3 }]')).toMatch(
      /^fail: n\d had an unfinished stream/,
    );
  });

  test('a hint, even if it expired after the deadline', () => {
    jest.spyOn(HintedHandoff.prototype, 'onHeld').mockImplementation();
    const missed = `workload: { clients: 4, from: 2s, to: 3s, thinkTime: 100ms, mix: { put: 100% } }
faults: [{ at: 2s, crash: { nodes: n1, restartAfter: 5s } }]`;
    expect(verdictOf(missed, GRACE.replace('10s', '23s'))).toMatch(
      /^fail: n\d had an unfinished hint from .* to 2[4-8]/,
    );
  });

  test('traffic that is not periodic', () => {
    jest.spyOn(RingConsensus.prototype, 'onRetry').mockImplementation(function (
      this: RingConsensus,
    ) {
      this.hasWriteFailed = true;
    });
    expect(verdictOf('')).toMatch(/^fail: n\d kept sending ringHealth/);
  });

  test('its missing probes', () => {
    jest.spyOn(Prober.prototype, 'onProbeTimer').mockImplementation();
    expect(verdictOf('')).toMatch(/^fail: n1 sent no probe/);
  });
});

test('a dead owner excuses only the work that needs peers', () => {
  const crashed = FULL_DISK.replace('faults: [', 'faults: [{ at: 1s, crash: n2 }, ');
  expect(verdictOf(crashed, GRACE)).toMatch(/^pass: .* only local work/);
  jest.spyOn(ExpiryScheduler.prototype, 'onExpiryFailed').mockImplementation();
  expect(verdictOf(crashed)).toMatch(/^fail: n1 had an unfinished expiry/);
});

test('endless message loss leaves local work to check', () => {
  expect(verdictOf('network: { loss: 10% }')).toMatch(/^pass: .* only local work/);
});

test('counts each exemption', () => {
  expect(verdictOf('faults: [{ at: 1s, crash: n2 }]')).toMatch(/excused: 1 with a lasting fault/);
  expect(verdictOf('')).toMatch(/ \d+ right after the last request/);
  jest.spyOn(Prober.prototype, 'onProbeTimer').mockImplementation();
  expect(verdictOf('network: { loss: 10% }')).toMatch(/ 4 without probes during a fault/);
});

test('the check is undecided while clients run', () => {
  expect(verdictOf('workload: { clients: 1, thinkTime: 500ms }')).toMatch(/^unknown: .*too early/);
});

test('production.yaml passes as written, and no search adds the check', () => {
  const written = loadScenario(`${ROOT}/testcases/production.yaml`);
  expect(runScenario(written, { seed: '1' }).expected.at(-1)!.verdict).toMatchObject({
    check: 'goesQuiet',
    verdict: 'pass',
  });
  expect(generateScenario({ ...written, expect: [] }, '2').expect).not.toContainEqual({
    check: 'goesQuiet',
  });
});

test('no generated fault can depend on the events of the check', () => {
  expect(new EventCoverage(scenarioWith('')).kinds).not.toContain('workPending');
});
