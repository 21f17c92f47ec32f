/** The protocols of the benchmark, each correct (`none`) and with its bugs. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKS } from '../../../examples/chord/properties';
import { CORRECT, RAFT_BUGS, raftWith } from './raft-bugs';

export interface Case {
  readonly name: string;
  readonly isCorrect: boolean;
  /** The contents of `scenario.yaml` and of its plug-in, by file name. */
  readonly files: Readonly<Record<string, string>>;
}

const NETWORK =
  'network: { latency: { distribution: uniform, min: 1ms, max: 10ms }, maxMessageSize: 1MB }';

const protocol =
  (name: string, nodes: number, duration: string, more = '') =>
  (parameters: string) => `protocol: ./plugin.js
duration: ${duration}
cluster: { nodes: ${nodes}, membership: { protocol: ${name}, ${parameters} } }
${NETWORK}
${more}`;

const store = (parameters: string) => `store: ./plugin.js
duration: 5s
cluster: { nodes: 3, replication: {}, parameters: { ${parameters} } }
${NETWORK}
workload: { clients: 3, from: 100ms, ratePerClient: 5/s, keys: 2, retries: 0, mix: { read: 50%, put: 50% } }
expect: [linearizable]`;

/** @param bugs names; `+assume` adds the assumption that one node is down at a time */
function variants(file: string, scenario: (parameters: string) => string, bugs: string): Case[] {
  return `none ${bugs}`.split(' ').map((bug) => ({
    name: `${file}-${bug}`,
    isCorrect: bug === 'none',
    files: {
      'plugin.js': readFileSync(`bench/search/protocols/plugins/${file}.js`, 'utf8'),
      'scenario.yaml': scenario(`bug: ${bug.replace('+assume', ', assume: true')}`),
    },
  }));
}

const RAFT = Object.entries({ ...CORRECT, ...RAFT_BUGS }).map(([bug, edits]): Case => {
  const nodes = `nodes: ${bug === 'duplicate-votes' ? 5 : 3}`;
  const scenario = readFileSync('examples/raft.yaml', 'utf8').replace('nodes: 3', nodes);
  return {
    name: `raft-${bug === 'raft' ? 'none' : bug}`,
    isCorrect: bug in CORRECT,
    files: { 'plugin.ts': raftWith(edits), 'scenario.yaml': `${scenario}store: ./plugin.ts` },
  };
});

/** The cases on which the explorer was tuned. */
export const TUNED = [
  ...variants(
    'paxos',
    protocol('paxos', 3, '3s', 'disk: { fsync: 5ms }'),
    'acceptKeepsPromise ballotReuse countDuplicates stalePromise promiseUnsynced',
  ),
  ...variants('abd', store, 'noWriteBack sameStamp idReuse diskless diskless+assume'),
  ...variants('vr', store, 'recovery stateTransfer longestLog longestLog+assume'),
  ...variants('safra', protocol('safra', 4, '2s'), 'ewd840 noBlacken initiatorColor tokenWhitened'),
  ...variants(
    'swim',
    protocol('miniswim', 4, '20s', 'expect: [viewsAgree, failedRemoved, newerIncarnations]'),
    'staleAlive incarnationReset forgetDead',
  ),
  ...variants('chain', protocol('chain', 4, '5s'), 'noResend'),
  ...RAFT,
];

/** A model wrote these without seeing the explorer. Tuning on them would end their value. */
export const BLIND = [
  ...variants(
    'commit',
    protocol('commit', 4, '3s', 'disk: { fsync: 5ms }'),
    'peerForgetsAbort ackCount answerBeforeSync',
  ),
  ...variants('coherence', protocol('coherence', 4, '3s'), 'lateData staleUpgrade staleWriteBack'),
];

const chordFile = (name: string) => readFileSync(`examples/chord/${name}`, 'utf8');

/** Each invariant that Chord's original rules claim, and the corrected rules. */
export const CHORD = CHECKS.filter((check) => check !== 'required').map((check): Case => {
  const isCorrect = check === 'none';
  const scenario = chordFile(isCorrect ? 'churn.yaml' : 'original.yaml');
  const modules = ['chord.ts', 'circle.ts', 'properties.ts'];
  return {
    name: `chord-${check}`,
    isCorrect,
    files: {
      ...Object.fromEntries(modules.map((name) => [name, chordFile(name)])),
      'scenario.yaml': scenario.replace('check: required', `check: ${check}`),
    },
  };
});

/** Returns the path of the scenario. */
export function writeCase({ files }: Case, directory: string): string {
  mkdirSync(directory, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  return join(directory, 'scenario.yaml');
}
