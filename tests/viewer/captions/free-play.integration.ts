import { readFileSync } from 'node:fs';
import { scaledTrials, sweep } from '../../support/trials';
import { scenarioOf } from '../../support/yaml-files';
import { problemsOf } from './caption-problems';
import { clickAtRandom } from './random-clicks';

const lesson = (name: string) => readFileSync(`testcases/lessons/${name}.yaml`, 'utf8');
const QUORUMS = lesson('4-quorums');
const STABILIZATION = lesson('3-stabilization');
const withStore = (settings: string) => QUORUMS.replace('timeout: 2s', `timeout: 2s, ${settings}`);
const withProtocol = (name: string) => STABILIZATION.replace('{ fail: 3s, remove: 6s }', name);

const SCENARIOS: Readonly<Record<string, string>> = {
  gossip: lesson('1-gossip'),
  hashing: lesson('2-hashing'),
  stabilization: STABILIZATION,
  quorums: QUORUMS,
  swim: withProtocol('swim').replace('300ms', '100ms'),
  phi: withProtocol('phi'),
  loss: STABILIZATION.replace('300ms', '300ms, loss: 10%'),
  'one-way partition': QUORUMS.replace('for: 3s', 'oneWay: true, for: 20s'),
  'pending replicas': QUORUMS.replace('tokens: 1', 'tokens: 1, pending: inflate'),
  repair: withStore('hints: {}, antiEntropy: { every: 5s }, readRepair: async'),
  sloppy: withStore('hints: {}, quorum: sloppy'),
  atomic: withStore('atomic: true, clock: hybrid').replace(
    'tokens: 1',
    'tokens: 1, pending: slot, streamFrom: replaced, epochCheck: on',
  ),
  clients: QUORUMS.replace('workload:', 'workload:\n  clients: 2\n  keys: 3\n  thinkTime: 2s'),
  production: 'duration: 20s\ncluster: { nodes: 4, preset: production }\n',
  'vector clocks': withStore('clock: vector'),
};
const PINNED = ['gossip', 'hashing', 'stabilization', 'quorums', 'swim', 'loss'];

const names = sweep(
  PINNED,
  Object.keys(SCENARIOS).filter((name) => !PINNED.includes(name)),
);
const seeds = Array.from({ length: scaledTrials(12, 2) }, (_, i) => String(i + 1));

test.each(names.flatMap((name) => seeds.map((seed) => [name, seed])))(
  'captions are true and give reasons after random clicks: %s, seed %s',
  (name, seed) => {
    const text = clickAtRandom(SCENARIOS[name]!, `${name} ${seed}`);
    const problems = problemsOf(scenarioOf(text), '1');
    expect(problems.length === 0 ? [] : [...problems, text.replace(/^#.*\n/gm, '')]).toEqual([]);
  },
);
