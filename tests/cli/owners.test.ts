import { readIdentity } from '../../src/server/host/identity-file';
import type { OwnerChange, RingControl, RingOutcome } from '../../src/server/admin/ring-control';
import { ask } from '../support/ask-program';
import { CA, OF_NODE } from '../support/certificates';
import { folderPerTest } from '../support/cli-program';
import { freePort } from '../support/free-port';
import { MapKeyValues } from '../support/map-key-values';
import { RealNodes } from '../support/real-nodes';
import { withServer } from '../support/resp-servers';

const a = folderPerTest();

/** A ring that answers so, and is in one state after the other. */
class ScriptedRing implements RingControl {
  readonly asked: OwnerChange[] = [];

  constructor(
    private readonly outcome: RingOutcome,
    private readonly states: ReturnType<RingControl['status']>[],
  ) {}

  status(): ReturnType<RingControl['status']> {
    return this.states.length > 1 ? this.states.shift()! : this.states[0]!;
  }

  change(change: OwnerChange, done: (outcome: RingOutcome) => void): void {
    this.asked.push(change);
    done(this.outcome);
  }

  planForce(): never {
    throw new Error('forced changes are tested on real nodes');
  }

  force(): never {
    this.planForce();
  }
}

const WHOLE = { members: 'node1 node10 node2', owners: 'node1 node2 node10' };
const MOVING = { ...WHOLE, movement: 'node2 goes', movement_waits_for: 'node1 node3' };

/** What the command prints of a ring, without where the node listens. */
async function said(ring: RingControl, ...words: string[]) {
  let result = {};
  await withServer(
    new MapKeyValues(),
    async (port) => {
      const { code, stdout, stderr } = await ask(a.here, 'owners', ...words, '--port', `${port}`);
      result = { code, stdout, stderr: stderr.replace(`localhost:${port}: `, '') };
    },
    { ring },
  );
  return result;
}

test.each([
  [WHOLE, 'All owners are up, and nothing changes.'],
  [MOVING, 'node2 goes: keys are copied to node1 node3 (down)'],
  [
    { ...MOVING, next_movements: 'node4 comes for node1, node5 comes' },
    'node2 goes: keys are copied to node1 node3 (down); then node4 comes for node1, node5 comes',
  ],
  [
    { ...WHOLE, members: 'node1 node2' },
    'Down: node10. Places are kept: start again what can be, replace the rest.',
  ],
])('%j: %s', async (state, verdict) => {
  const told = await said(new ScriptedRing({ outcome: 'begun' }, [state]));
  const down = state.members === WHOLE.members ? 'up   ' : 'down ';
  expect(told).toEqual({
    code: 0,
    stdout: `node    state  ring\nnode1   up     owner\nnode2   up     owner\nnode10  ${down}  owner\n${verdict}\n`,
    stderr: '',
  });
});

test('a change is followed to its end, each state told once', async () => {
  const end = { ...WHOLE, owners: 'node1 node10' };
  const ring = new ScriptedRing({ outcome: 'begun' }, [MOVING, MOVING, end]);
  expect(await said(ring, 'remove', 'node2')).toEqual({
    code: 0,
    stdout:
      'node2 is to go for good; the others get what it has.\n' +
      'Ctrl-C ends this command, not the change.\n' +
      'node2 goes: keys are copied to node1 node3 (down)\n' +
      'node2 owns nothing any more: stop it; its folder can go.\n',
    stderr: '',
  });
  expect(ring.asked).toEqual([{ kind: 'remove', member: 'node2' }]);
});

test('one that comes to nothing is told of', async () => {
  const ring = new ScriptedRing({ outcome: 'begun' }, [WHOLE]);
  expect(await said(ring, 'replace', 'node1', 'node4')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('was given up') as string,
  });
  expect(ring.asked).toEqual([{ kind: 'replace', replaced: 'node1', member: 'node4' }]);
});

test.each<[RingOutcome, number]>([
  [{ outcome: 'refused', reason: 'too few owners would be left' }, 2],
  [{ outcome: 'unknown', reason: 'most owners have to agree' }, 3],
])('%j ends with exit code %d', async (outcome, code) => {
  const told = await said(new ScriptedRing(outcome, [WHOLE]), 'remove', 'node2');
  const { reason } = outcome as { reason: string };
  expect(told).toEqual({ code, stdout: '', stderr: `${reason}\n` });
});

test.each([
  [['leave', 'node1'], '"leave": none of add, remove, replace, force-remove, reset-votes'],
  [['force-remove'], 'force-remove: needs ids of nodes: ./Application owners force-remove NODE...'],
  [['reset-votes', 'node1'], 'reset-votes: takes no node ids'],
  [['remove', 'node1', '--yes'], '--yes: applies only to force-remove and reset-votes'],
  [['replace', 'node1'], 'replace: needs ids of nodes: ./Application owners replace OLD NEW'],
  [['--port', '0'], '--port: cannot be "0": a whole number from 1 to 65535'],
])('%j is refused', async (words, problem) => {
  expect(await ask(a.here, 'owners', ...words)).toMatchObject({ code: 2, stderr: `${problem}\n` });
});

test('where no node answers it says so', async () => {
  const { code, stderr } = await ask(a.here, 'owners', '--port', String(await freePort()));
  expect([code, stderr]).toEqual([2, expect.stringContaining('nobody listens there')]);
});

test('a spare takes the place of an owner, which then serves clients and owns nothing', async () => {
  const nodes = new RealNodes();
  try {
    a.here.write('password', 'of clients\n');
    a.here.write('ca.pem', CA.toString());
    const access = { password: 'of clients', certificates: OF_NODE };
    const first = await nodes.start(1, access);
    const second = await nodes.start(2, access);
    const directory = a.here.at('spare');
    await nodes.start(3, { ...access, directory, isSpare: true });
    const until = async (isSo: () => boolean) => {
      while (!isSo()) await new Promise((resolve) => setTimeout(resolve, 20));
    };
    await until(() => second.status().ring!.owners.join(' ') === 'n1 n2');
    await until(() => second.status().members.length === 3);
    // From then on it does not ask to be one.
    await until(() => readIdentity(directory)!.isMember);
    expect(second.status().ring!.owners).toEqual(['n1', 'n2']);
    const port = String(nodes.ports[1]);
    const node = ['--host', '127.0.0.1', '--port', port, '--tls-ca', 'ca.pem'];
    const refused = await ask(a.here, 'owners', ...node);
    expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining('NOAUTH') as string });
    const flags = [...node, '--password-file', 'password'];
    const { code, stdout } = await ask(a.here, 'owners', 'replace', 'node2', 'node3', ...flags);
    expect(stdout).toContain('node3 is an owner; node2 is none any more: stop it;');
    expect(code).toBe(0);
    expect(first.status().ring!.owners).toEqual(['n1', 'n3']);
    expect((await ask(a.here, 'owners', ...flags)).stdout).toMatch(/^node2 +up +owns nothing$/m);
  } finally {
    await nodes.end();
  }
}, 30_000);
