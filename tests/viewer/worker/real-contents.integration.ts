import quorumStore from '../../../examples/quorum-store';
import { readYaml } from '../../../src/scenario/formats/yaml/read';
import { createPlugins } from '../../../src/scenario/builder/plugins';
import { builtInNodeAt } from '../../../src/application/built-in-node';
import type { Application } from '../../../src/application/application';
import { createApplication } from '../../../src/application/create-application';
import { quoteValue } from '../../../src/common/quote-value';
import type { StoredRecord } from '../../../src/host/stored-record';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { scenarioOf } from '../../support/yaml-files';
import { sweep } from '../../support/trials';
import { EXAMPLES, exampleRun, viewedRun } from './viewed-run';

const PINNED = [
  'production.yaml',
  'anomalies/S06-lost-update.cure.yaml',
  'anomalies/S08-resurrection.fault.yaml',
  'anomalies/S17-torn-log.fault.yaml',
  'anomalies/S17-snapshot-order.fault.yaml',
];
/** The number of points at which a run is compared. */
const POINTS = 150;
const KEYS_PER_POINT = 10;

function textOf({ deleted, value, siblings, receipts }: StoredRecord): string {
  if (deleted) return 'deleted';
  // A retried write can have several siblings, or one that a later write has replaced.
  const writes = new Map(siblings?.map(({ stamp, value }) => [JSON.stringify(stamp), value]));
  for (const { stamp } of receipts ?? []) writes.delete(JSON.stringify(stamp));
  return (siblings ? [...writes.values()] : [value]).map(quoteValue).join(' and ');
}

/** Returns the text of each copy, by key and node, from the whole tables of the running nodes. */
function contentsOf({ kernel, deployment, observer }: Application) {
  const contents = new Map<string, Record<number, string>>();
  for (const node of kernel.upNodes()) {
    const records = builtInNodeAt(kernel, deployment, node)?.store?.replica.inspect() ?? {};
    for (const [key, record] of Object.entries(records))
      contents.getOrInsert(key, {})[node] = textOf(record);
    for (const [key, value] of observer?.storeAt(node)?.records() ?? [])
      contents.getOrInsert(key, {})[node] = value === undefined ? 'deleted' : quoteValue(value);
  }
  return contents;
}

/** Compares the viewer with a second simulation, and returns all the texts that it has shown. */
function compare(scenario: Scenario, seed: string): Set<string> {
  const { history, keys } = viewedRun(scenario, seed);
  const application = createApplication(scenario, seed);
  const texts = new Set<string>();
  const known = new Set<string>();
  for (let point = 0, isOver = false; !isOver; point++) {
    isOver = application.advance(Math.ceil(history.length / POINTS));
    const place = application.kernel.log.count;
    const contents = contentsOf(application);
    for (const key of contents.keys()) known.add(key);
    const stride = Math.ceil(known.size / KEYS_PER_POINT);
    const latest = keys.at(place, '').rows;
    const others = [...known].filter((_, i) => (i + point) % stride === 0);
    for (const { key, holdings } of [
      ...latest,
      ...others.map((key) => keys.at(place, key, key).selected!),
    ]) {
      const shown: Record<number, string> = {};
      for (const { text, nodes, isStored } of holdings) {
        texts.add(text);
        for (const node of isStored ? nodes : [])
          shown[node] = text.replace(/^expired$/, 'deleted').replace(' (order unknown)', '');
      }
      expect({ place, key, copies: shown }).toEqual({
        place,
        key,
        copies: contents.get(key) ?? {},
      });
    }
  }
  return texts;
}

const withStore = Object.keys(EXAMPLES).filter(
  (file) => !PINNED.includes(file) && exampleRun(file).scenario.cluster.store !== undefined,
);

test.each(sweep(PINNED, withStore))('the viewer shows what the nodes hold in %s', (file) => {
  const { scenario, seed } = exampleRun(file);
  const texts = compare(scenario, seed);
  if (file.includes('S06-lost-update.cure')) expect([...texts].join('\n')).toMatch(/" and "/);
});

test.each(sweep(['log'], ['lsm']))('and while a node with %s storage restarts', (storage) => {
  const text = `duration: 8s
cluster: { nodes: 3, preset: production, storage: { kind: ${storage} } }
workload: { clients: 2, thinkTime: 200ms, keys: 5, mix: { put: 60%, delete: 10%, expire: 30% } }
faults: [{ at: 4s, crash: { nodes: n2, restartAfter: 1s } }]`;
  expect(compare(scenarioOf(text), '1').size).toBeGreaterThan(5);
});

test("and in a user's store with too many records to look at after each handler", () => {
  const loaded = createPlugins({ store: quorumStore });
  const text = `duration: 8s
cluster: { nodes: 3, replication: {} }
workload: { clients: 4, ratePerClient: 25/s, keys: 5000, from: 2s, mix: { put: 90%, delete: 10% } }`;
  const { scenarioFor } = readYaml('x.yaml', new TextEncoder().encode(text), [], loaded);
  expect(compare(scenarioFor('1'), '1').size).toBeGreaterThan(300);
});
