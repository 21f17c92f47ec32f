/** What each lesson says will happen, sentence by sentence. */

import { readFileSync } from 'node:fs';
import type { Run } from '../../../src/application/run';
import { act, read, runOf } from './act';

const lesson = (name: string) => readFileSync(`testcases/lessons/${name}.yaml`, 'utf8');

/** Lists the changes of views in a window of seconds, as in `n1 suspected n3`, sorted. */
function opinions({ events }: Run, from: number, to: number): string[] {
  return events
    .where({ kind: ['suspected', 'aliveAgain', 'removed', 'returned'] })
    .filter(({ time }) => time >= from * 1000 && time < to * 1000)
    .map(({ node, kind, member }) => `${node} ${kind} ${member}`)
    .sort();
}

function all(observers: string, kinds: string, members: string): string[] {
  const [nodes, verbs, objects] = [observers, kinds, members].map((list) => list.split(' '));
  return nodes!.flatMap((a) => verbs!.flatMap((b) => objects!.map((c) => `${a} ${b} ${c}`))).sort();
}

/** Lists the copies that nodes gain and drop after the first writes. */
function moves({ events }: Run): string[] {
  return events
    .where({ kind: ['copied', 'handedOff'] })
    .map(({ node, kind, key }) => `${node} ${kind === 'copied' ? 'gets' : 'drops'} ${key}`);
}

function holders({ events }: Run, key: string, value: string): string[] {
  return events
    .where({ kind: 'served', operation: 'put', key, value })
    .map(({ node }) => node)
    .sort();
}

function lastResult({ events }: Run) {
  return events.where({ kind: 'completed' }).at(-1)!;
}

describe('gossip', () => {
  const text = lesson('1-gossip');

  test('a node that is cut off is suspected and cleared, and a crashed one is removed', () => {
    const run = runOf(text);
    const bothWays = (kind: string) =>
      [...all('n1 n2 n4 n5', kind, 'n3'), ...all('n3', kind, 'n1 n2 n4 n5')].sort();
    expect(opinions(run, 0, 15)).toEqual(bothWays('suspected'));
    expect(opinions(run, 15, 20)).toEqual(bothWays('aliveAgain'));
    expect(opinions(run, 20, 30)).toEqual(all('n1 n2 n3 n5', 'suspected', 'n4'));
    expect(opinions(run, 30, 60)).toEqual(all('n1 n2 n3 n5', 'removed', 'n4'));
  });

  test('a paused node is removed, and returns when it is resumed', () => {
    const paused = act(text, 35_000, { kind: 'pause', node: 2 });
    const run = runOf(act(paused, 50_000, { kind: 'resume', node: 2 }));
    expect(opinions(run, 35, 50)).toEqual(all('n1 n3 n5', 'suspected removed', 'n2'));
    const again = run.events.where({
      kind: ['joined', 'returned'],
      member: 'n2',
      time: { from: '50s' },
    });
    expect(again.map(({ node }) => node)).toEqual(expect.arrayContaining(['n1', 'n3', 'n5']));
  });
});

describe('consistent hashing', () => {
  const text = lesson('2-hashing');
  const first = ['n5 gets plum', 'n2 drops plum'];

  test('a new node takes only the key before it', () => {
    expect(moves(runOf(text))).toEqual(first);
    const added = runOf(act(text, 15_000, { kind: 'add' }));
    expect(moves(added)).toEqual([...first, 'n6 gets plum', 'n5 drops plum']);
  });

  test('a key is lost with its only replica', () => {
    const crashed = act(act(text, 15_000, { kind: 'add' }), 20_000, { kind: 'crash', node: 1 });
    const run = runOf(act(crashed, 30_000, read('pear', 2)));
    expect(holders(run, 'pear', 'brown')).toEqual(['n1']);
    expect(lastResult(run)).toMatchObject({ outcome: 'fail', reason: 'no such key' });
  });
});

describe('stabilization', () => {
  const text = lesson('3-stabilization');

  test('only the key of the crashed node is copied, and only after its removal', () => {
    const run = runOf(text);
    expect(holders(run, 'mango', 'orange')).toEqual(['n1', 'n2', 'n3']);
    expect(holders(run, 'lemon', 'yellow')).not.toContain('n3');
    expect(moves(run)).toEqual(['n4 gets mango']);
    const [removal] = run.events.where({ kind: 'removed', member: 'n3' });
    expect(run.events.where({ kind: 'copied' })[0]!.time).toBeGreaterThan(removal!.time);
  });

  test('the substitute drops its copy when the node returns', () => {
    const run = runOf(act(text, 20_000, { kind: 'start', node: 3 }));
    expect(moves(run)).toEqual(['n4 gets mango', 'n4 drops mango']);
  });
});

describe('quorums', () => {
  const text = lesson('4-quorums');

  test('a read of two replicas finds the write that one missed, and a read of one does not', () => {
    const run = runOf(text);
    expect(holders(run, 'mango', 'green')).toEqual(['n1', 'n2', 'n3']);
    expect(holders(run, 'mango', 'ripe')).toEqual(['n1', 'n2']);
    expect(moves(run)).toEqual([]);
    expect(lastResult(run)).toMatchObject({ operation: 'read', node: 'n3', value: 'ripe' });
    expect(lastResult(runOf(text.replace('r: 2,', 'r: 1,')))).toMatchObject({ value: 'green' });
  });

  test('a read fails with one replica', () => {
    const one = act(text, 20_000, { kind: 'crash', node: 1 });
    const two = act(one, 20_001, { kind: 'crash', node: 2 });
    const run = runOf(act(two, 20_002, read('mango', 3)));
    expect(lastResult(run)).toMatchObject({ outcome: 'unknown', reason: 'no quorum' });
  });
});
