import type {
  OwnerChange,
  RingControl,
  RingOutcome,
} from '../../../../src/node/redis/commands/ring-control';
import { runCli } from '../../../support/run-cli';
import { tempDirectoryPerTest } from '../../../support/cli-program';
import { forbidConnections } from '../../support/forbid-connections';
import { freePort } from '../../../support/free-port';
import { InMemoryStore } from '../../../support/in-memory-store';
import { withServer } from '../../../support/resp-servers';

const a = tempDirectoryPerTest();

afterEach(() => jest.restoreAllMocks());

/** A stub ring with a fixed outcome for changes and a scripted sequence of statuses. */
class ScriptedRing implements RingControl {
  readonly changes: OwnerChange[] = [];
  readonly forced: (readonly string[])[] = [];

  constructor(
    private readonly outcome: RingOutcome,
    private readonly states: ReturnType<RingControl['status']>[],
  ) {}

  status(): ReturnType<RingControl['status']> {
    return this.states.length > 1 ? this.states.shift()! : this.states[0]!;
  }

  change(change: OwnerChange, done: (outcome: RingOutcome) => void): void {
    this.changes.push(change);
    done(this.outcome);
  }

  planForce(): ReturnType<RingControl['planForce']> {
    return { outcome: 'planned', warnings: ['Writes may be lost.'] };
  }

  force(ids: readonly string[], done: (outcome: RingOutcome) => void): void {
    this.forced.push(ids);
    done(this.outcome);
  }
}

const STABLE = { members: 'node1 node10 node2', owners: 'node1 node2 node10' };
const MOVING = { ...STABLE, movement: 'node2 goes', movement_waits_for: 'node1 node3' };

/** Runs `owners` against a stub ring, and strips the server address from errors. */
async function runOwners(ring: RingControl, ...words: string[]) {
  let result = {};
  await withServer(
    new InMemoryStore(),
    async (port) => {
      const { code, stdout, stderr } = await runCli(
        a.here,
        'owners',
        ...words,
        '--port',
        `${port}`,
      );
      result = { code, stdout, stderr: stderr.replace(`localhost:${port}: `, '') };
    },
    { ring },
  );
  return result;
}

test.each([
  [STABLE, 'All ring members are up, and no ring change is in progress.'],
  [MOVING, 'Ring change (remove node2): streaming keys to node1 node3 (down)'],
  [
    { ...MOVING, next_movements: 'node4 comes for node1, node5 comes' },
    'Ring change (remove node2): streaming keys to node1 node3 (down); queued: replace node1 with node4, add node5',
  ],
  [
    { ...STABLE, members: 'node1 node2' },
    'These nodes are down but still own token ranges: node10. Restart or replace them.',
  ],
])('%j: %s', async (state, verdict) => {
  const result = await runOwners(new ScriptedRing({ outcome: 'begun' }, [state]));
  const down = state.members === STABLE.members ? 'up   ' : 'down ';
  expect(result).toEqual({
    code: 0,
    stdout: `node    state  ring\nnode1   up     owner\nnode2   up     owner\nnode10  ${down}  owner\n${verdict}\n`,
    stderr: '',
  });
});

test('follows a change to completion, printing each state once', async () => {
  const end = { ...STABLE, owners: 'node1 node10' };
  const ring = new ScriptedRing({ outcome: 'begun' }, [MOVING, MOVING, end]);
  expect(await runOwners(ring, 'remove', 'node2')).toEqual({
    code: 0,
    stdout:
      'Removing node2 from the ring and streaming its data to the remaining nodes.\n' +
      'Press Ctrl-C to stop waiting; the ring change will continue.\n' +
      'Ring change (remove node2): streaming keys to node1 node3 (down)\n' +
      'node2 has left the ring. You can stop it and delete its data directory.\n',
    stderr: '',
  });
  expect(ring.changes).toEqual([{ kind: 'remove', member: 'node2' }]);
});

test('says what the loss of a zone would do', async () => {
  const state = { ...STABLE, zone_1: 'a 1 0 node1', down: 'node2', warnings: '0' };
  const output = JSON.stringify(await runOwners(new ScriptedRing({ outcome: 'begun' }, [state])));
  expect(output).toContain('every key keeps its quorum');
});

test('a blocked change prints each warning once, before the way out', async () => {
  const blocked = {
    ...MOVING,
    ring_health: 'blocked',
    warnings: '1',
    problem_1: 'Stuck.',
    fix_1: 'Cancel it.',
    command_1: '',
    problem_2: 'Misspelled.',
    fix_2: 'Replace it.',
    command_2: '',
  };
  const ring = new ScriptedRing({ outcome: 'begun' }, [blocked, STABLE]);
  const output = JSON.stringify(await runOwners(ring, 'remove', 'node2'));
  expect(output.match(/Stuck|Misspelled/g)).toEqual(['Misspelled', 'Stuck']);
});

test('reports an aborted change', async () => {
  const ring = new ScriptedRing({ outcome: 'begun' }, [STABLE]);
  expect(await runOwners(ring, 'replace', 'node1', 'node4')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('The ring change was aborted') as string,
  });
  expect(ring.changes).toEqual([{ kind: 'replace', replaced: 'node1', member: 'node4' }]);
});

test.each<[RingOutcome, number]>([
  [{ outcome: 'refused', reason: 'too few owners would remain' }, 2],
  [{ outcome: 'unknown', reason: 'the owners have not agreed yet' }, 3],
])('%j exits with code %d', async (outcome, code) => {
  const result = await runOwners(new ScriptedRing(outcome, [STABLE]), 'remove', 'node2');
  const { reason } = outcome as { reason: string };
  expect(result).toEqual({ code, stdout: '', stderr: `${reason}\n` });
});

test.each([
  [
    ['leave', 'node1'],
    '"leave": unknown subcommand; use one of add, remove, replace, force-remove, reset-votes',
  ],
  [
    ['force-remove'],
    'force-remove: wrong number of node IDs; usage: ./Application owners force-remove NODE...',
  ],
  [['reset-votes', 'node1'], 'reset-votes: takes no node IDs'],
  [['remove', 'node1', '--yes'], '--yes: this flag applies only to force-remove and reset-votes'],
  [
    ['replace', 'node1'],
    'replace: wrong number of node IDs; usage: ./Application owners replace OLD NEW',
  ],
  [['--port', '0'], '--port: must be an integer from 1 to 65535, got "0"'],
])('rejects %j', async (words, problem) => {
  forbidConnections();
  expect(await runCli(a.here, 'owners', ...words)).toMatchObject({
    code: 2,
    stderr: `${problem}\n`,
  });
});

test('reports a refused connection', async () => {
  const { code, stderr } = await runCli(a.here, 'owners', '--port', String(await freePort()));
  expect([code, stderr]).toEqual([2, expect.stringContaining('connection refused')]);
});

test('a forced change prints its warnings, and runs only once confirmed', async () => {
  const ring = new ScriptedRing({ outcome: 'begun' }, [{ members: 'node1', owners: 'node1' }]);
  const words = ['force-remove', 'node2', 'node3'];
  expect(await runOwners(ring, ...words)).toMatchObject({
    code: 2,
    stdout: 'Writes may be lost.\n',
  });
  expect(ring.forced).toEqual([]);
  expect(await runOwners(ring, ...words, '--yes')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(
      /^Writes may be lost\.\n.*Removed from the ring: node2 node3\.\n$/s,
    ) as string,
  });
  expect(ring.forced).toEqual([['node2', 'node3']]);
});
