import type { Address } from '../../src/host/base/address';
import type { Action } from '../../src/scenario/model/fault-plan';
import { RandomRoot } from '../../src/simulation/random';
import { ProductionCluster } from './production-cluster';
import { type Command, putCommand, type Result } from '../../src/hash-table/requests/command';
import { changeOf } from '../../src/hash-table/data/change';

/** A gRPC Put. */
export function put(id: string | undefined, value: string, key = 'k', ttlTicks = 0): Command {
  const { change } = putCommand(key, value, ttlTicks, 'after');
  return { operation: 'put', key, change: { ...change, returns: 'previous' }, id };
}

/** A gRPC Delete. */
export function remove(id: string, key: string): Command {
  return { operation: 'delete', key, change: changeOf({ action: 'delete' }), id };
}

export function attempt(sim: ProductionCluster, node: Address, write: Command) {
  return replyOf(sim.execute(node, write));
}

function replyOf({ outcome, reason, existed, previous }: Result) {
  return { outcome, reason, previous: existed ? previous : undefined };
}

const NODES = [1, 2, 3, 4];
const KEYS = ['a', 'b'];

/**
 * Sends overlapping attempts of each write to random nodes, while nodes are paused and partitioned,
 * messages are lost and duplicated, and one node crashes. Then checks that each request had one
 * version and one reply, and that no late retry has any effect.
 */
export function checkRetriesUnderFaults(seed: string, atomic: boolean): void {
  const random = new RandomRoot(seed).stream('retries');
  const pick = <T>(items: readonly T[]) => items[random.below(items.length)]!;
  const sim = new ProductionCluster({ nodes: NODES.length, replication: { atomic } }, seed).wait(3);
  const writes = Array.from({ length: 30 }, (_, i): Command => {
    const write = put(`1/${i}`, `value ${i}`, pick(KEYS));
    return i % 5 === 4 ? remove(`1/${i}`, write.key) : write;
  });
  const replies = writes.map(() => new Set<string | undefined>());
  const versions = writes.map(() => new Set<string>());
  const up = () => NODES.filter((node) => sim.active(node) !== undefined);
  const submit = (i: number) => {
    sim.submit(pick(up()), writes[i]!, (result) => {
      const { outcome, previous } = replyOf(result);
      if (outcome === 'ok') replies[i]!.add(previous);
    });
  };
  const recordVersions = () => {
    for (const node of up())
      for (const record of KEYS.map((key) => sim.active(node)!.node.recordOf(key)))
        versions[Number(record?.value.split(' ')[1])]?.add(JSON.stringify(record!.version));
  };
  const faultOf = (node: Address): Action =>
    pick<Action>([
      { pause: { nodes: [node] }, for: 300 },
      { partition: [{ nodes: [node] }, { nodes: NODES.filter((n) => n !== node) }], for: 400 },
    ]);

  sim.inject({ link: { loss: 0.1, duplicate: 0.1, reorder: 0.2 }, for: 3_000 });
  const crashAt = random.below(writes.length);
  for (const i of writes.keys()) {
    if (i === crashAt) sim.inject({ crash: { nodes: [pick(NODES)] } });
    if (i % 10 === 3) sim.inject(faultOf(pick(up())));
    for (let step = 0; step < 8; step++) {
      sim.await<undefined>((done) => {
        if (step === 0) for (let n = 0; n < 3; n++) submit(i);
        else if (step % 2 === 0) submit(random.below(i + 1));
        done(undefined);
      });
      recordVersions();
    }
  }
  sim.wait(12);

  for (const [i, write] of writes.entries()) {
    const { outcome, previous } = attempt(sim, pick(up()), write);
    expect(outcome).toBe('ok');
    replies[i]!.add(previous);
    recordVersions();
  }
  expect(replies.filter(({ size }) => size !== 1)).toEqual([]);
  // Every round of consensus gives the value a new version, but each value is replaced only once.
  const replaced = replies.flatMap((each) => [...each]).filter(Boolean);
  if (atomic) expect(replaced).toEqual([...new Set(replaced)]);
  else expect(versions.filter(({ size }) => size > 1)).toEqual([]);
  for (const key of KEYS) sim.request(pick(up()), 'put', key, 'last');
  for (const write of writes) attempt(sim, pick(up()), write);
  expect(KEYS.map((key) => sim.request(pick(up()), 'read', key))).toEqual(['last', 'last']);
}
