import { readFileSync } from 'node:fs';
import { ClusterScan } from '../../../src/hash-table/requests/cluster-scan';
import { ZonePlacement } from '../../../src/hash-table/ring/placement/zones';
import type { RingVersion } from '../../../src/hash-table/ring/ring-version';
import { ZONE_KINDS } from '../../../src/search/generate/cluster/zone-kinds';
import { generate } from '../../../src/search/generate/generate-scenario';
import { patchMethod } from '../../support/patch-method';
import { unmet } from '../../support/shipped-runs';
import { scenarioOf } from '../../support/yaml-files';
import { runGenerated } from '../run-generated';

const TEXT = readFileSync('testcases/zones.yaml', 'utf8');
/** One round of seeds. */
const SEEDS = Array.from({ length: 32 }, (_, i) => String(i + 1));

afterEach(() => jest.restoreAllMocks());

/** Returns the first seed of each zone kind that a search generates. */
function firstSeeds(text: string): Map<string, string> {
  const scenario = scenarioOf(text);
  const found = new Map<string, string>();
  for (const seed of SEEDS.toReversed())
    for (const [kind, ids] of generate(scenario, seed).kinds)
      if (kind in ZONE_KINDS && ids.length > 0) found.set(kind, seed);
  return found;
}

/** Makes the placement treat every node as a zone of its own. */
function ignoreZones(): void {
  patchMethod(
    ZonePlacement,
    'listFrom',
    (original) =>
      (holders: Uint32Array, ...rest: number[]) => {
        const owners = Array.from({ length: Math.max(...holders) + 1 }, () => ({}));
        return original.call(new ZonePlacement(owners), holders, ...rest) as number[];
      },
  );
}

test('a search generates every zone kind, and a cluster survives the loss of a zone during a ring change', () => {
  const seeds = firstSeeds(TEXT);
  expect([...seeds.keys()].sort()).toEqual(Object.keys(ZONE_KINDS).sort());
  expect(
    runGenerated(scenarioOf(TEXT), seeds.get('zone loss during a ring change')!).unmet,
  ).toEqual([]);
});

test('no zone fails if there are fewer zones than replicas', () => {
  expect(firstSeeds(TEXT.replace(/zones: \{.*/, 'zones: 2')).size).toBe(0);
});

test('healthyQuorumServes fails if the placement ignores zones', () => {
  const text = `${TEXT.replace('duration: 10s', 'duration: 20s').replace('keys: 12', 'keys: 100')}faults: [{ at: 4s, crash: { zone: a } }]`;
  expect(unmet(text, '1')).toEqual([]);
  ignoreZones();
  expect(JSON.stringify(unmet(text, '1'))).toContain('healthyQuorumServes');
});

test('a generated zone loss loses acknowledged writes if the placement ignores zones', () => {
  const seed = '51';
  expect(
    generate(scenarioOf(TEXT), seed).kinds.get('zone loss after missed writes') ?? [],
  ).not.toEqual([]);
  ignoreZones();
  const failed = runGenerated(scenarioOf(TEXT), seed).unmet;
  expect(failed.map(({ name }) => name)).toContain('quorumsKeepAcknowledged');
});

test('a search fails a store whose scans tolerate only one missing owner', () => {
  const scenario = scenarioOf(TEXT);
  // A zone has a lasting fault, and no large values excuse the errors of the client that scans.
  const seed = '22';
  expect(runGenerated(scenario, seed).unmet).toEqual([]);
  patchMethod(
    ClusterScan,
    'isCovered',
    () =>
      ({ ring, responses }: { ring: RingVersion; responses: Map<number, unknown> }) =>
        responses.size >= ring.current.owners.length - 1,
  );
  expect(JSON.stringify(runGenerated(scenario, seed).unmet)).toContain('scan failed');
});
