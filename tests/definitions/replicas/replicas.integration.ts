import { LastWriteWins } from '../../../src/hash-table/conflicts/last-write-wins';
import { HintedHandoff } from '../../../src/hash-table/repair/hinted-handoff';
import { Prober } from '../../../src/membership/swim/prober';
import type { Expectation } from '../../../src/scenario/model/expectation';
import { type Document, isValid } from '../../support/random-scenarios';
import type { Choices } from '../choices';
import { compareWithDefinitions } from '../compare';
import type { CheckName, Log } from '../definition';
import { logOf } from '../logs';
import { wildScenario } from '../wild-scenarios';
import { DEFINITIONS } from './definitions';

const CONVERGENCE = ['replicated', 'replicasAgree', 'goesQuiet'] as const;
const NAMES = Object.keys(DEFINITIONS) as CheckName[];
const SAFETY = NAMES.filter((name) => CONVERGENCE.every((other) => other !== name));
const STORE: CheckName[] = [...SAFETY, 'replicated', 'replicasAgree'];
/** Exceeds every default deadline. */
const IDLE_TICKS = 10_000_000;

const wild = (seed: string) =>
  wildScenario(seed, ['quorums', 'vectors', 'quorums', 'production', 'atomic']);

/** Replaces the faults of a wild scenario with several rounds of bit rot and power failures. */
function withDamage(seed: string, random: Choices): Document {
  const file = wild(seed);
  const kind = random.pick(['log', 'log', 'lsm']);
  const storage = { kind, fsync: random.pick(['always', 'never']) };
  const faults = [1500, 2200, 2900].flatMap((at) => {
    const nodes = random.pick([['n1'], ['n2', 'n3'], ['n1', 'n2', 'n3']]);
    const rot = random.pick(['log', 'log', kind === 'lsm' ? 'table' : 'snapshot']);
    const loss = random.maybe(50, random.pick([{ wipe: true }, { unsynced: 'torn' }]));
    return [
      { at: `${at}ms`, disk: { nodes, rot } },
      { at: `${at + random.pick([10, 300])}ms`, crash: { nodes, restartAfter: '100ms', ...loss } },
    ];
  });
  const damaged = {
    ...file,
    duration: '9s',
    cluster: { ...(file['cluster'] as Document), storage },
    workload: { ...(file['workload'] as Document), keys: 12, to: '8s' },
    faults,
  };
  return isValid(damaged) ? damaged : file;
}

function quieteningLog(seed: string, random: Choices): Log {
  if (random.chance(20)) jest.spyOn(HintedHandoff.prototype, 'onHeld').mockImplementation();
  if (random.chance(10)) jest.spyOn(Prober.prototype, 'onProbeTimer').mockImplementation();
  const length = `${random.between(100, 6000)}ms`;
  const fault = random.pick<Document>([
    { crash: 'n2' },
    { crash: { nodes: 'n2', restartAfter: length, wipe: random.chance(50) } },
    { pause: { nodes: 'n2', for: length } },
    { partition: { groups: [['n1', 'n3', 'n4'], ['n2']], for: length } },
    { removeOwner: 'n2' },
  ]);
  const mix = { put: '70%', delete: '30%' };
  const file = {
    duration: random.pick(['9s', '25s']),
    cluster: {
      nodes: 4,
      preset: 'production',
      ring: { tokens: 4 },
      replication: { tombstoneGrace: '10s' },
    },
    workload: {
      clients: 2,
      from: '1s',
      to: '3s',
      thinkTime: '200ms',
      mix,
      ...random.maybe(40, { ttl: '9s' }),
    },
    faults: [{ at: '2s', ...fault }],
    expect: ['goesQuiet'],
  };
  return logOf(file, seed);
}

compareWithDefinitions({
  definitions: DEFINITIONS,
  sources: {
    'a wild scenario': {
      seeds: 25,
      // A pending replica gets an old version (2014). Only an unacknowledged write is lost (3066).
      // A replica that is down keeps a value whose tombstone is purged (20002).
      pinned: [2014, 3066, 20_002],
      only: STORE,
      log: (seed) => logOf(wild(seed), seed),
    },
    'a run that ends long after its last event': {
      seeds: 10,
      only: ['replicated', 'replicasAgree'],
      log: (seed) => ({ ...logOf(wild(seed), seed), end: IDLE_TICKS }),
    },
    'damaged disks': {
      seeds: 12,
      // In the first, every copy of an expired sibling is lost, and its key is written again.
      // In the second, a torn tail loses unsynced records that were written after the bit rot.
      // In the third, a lost value is required until its deleted sibling would have expired.
      pinned: [3056, 30084, 30171],
      only: STORE,
      log: (seed, random) => logOf(withDamage(seed, random), seed),
    },
    'replicas that keep whichever write arrives last': {
      seeds: 6,
      only: ['versionsNeverFall', 'quorumsMeet', 'quorumsKeepAcknowledged'],
      log(seed) {
        jest.spyOn(LastWriteWins.prototype, 'adds').mockReturnValue(true);
        return logOf(wildScenario(seed, ['quorums']), seed);
      },
    },
    'a replica that stores nothing': {
      seeds: 2,
      // A node stored only an earlier attempt, with an older version.
      pinned: [20_013],
      only: ['writesReachQuorum'],
      log(seed) {
        const log = logOf(wildScenario(seed, ['quorums']), seed);
        return {
          ...log,
          events: log.events.filter(({ kind, node }) => kind !== 'served' || node !== 1),
        };
      },
    },
    'clients that stop early': {
      seeds: 8,
      // Before the last request, there is a delete (1014), or a message that recurs once (1069).
      pinned: [1014, 1069],
      only: ['goesQuiet'],
      log: quieteningLog,
    },
  },
  checks: ({ end }, random) => [
    ...(end === IDLE_TICKS ? STORE : SAFETY).map((check) => ({ check }) as Expectation),
    { check: 'replicated', copies: random.between(1, 3), withinTicks: random.between(0, 300) },
  ],
  thresholds: {
    ...Object.fromEntries(
      CONVERGENCE.map((check) => [
        `${check}.within`,
        { check: (withinTicks: number) => ({ check, withinTicks }) },
      ]),
    ),
    'replicated.copies': {
      check: (copies, { end }) => ({
        check: 'replicated',
        copies,
        ...(end !== IDLE_TICKS && { withinTicks: 100 }),
      }),
      range: ({ scenario }) => [1, scenario.cluster.nodes],
    },
  },
});
