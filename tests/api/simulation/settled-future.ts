/** Lets the future happen after `settle`, to see whether its answer was right. */

import gossip from '../../../examples/gossip-membership';
import quorumStore from '../../../examples/quorum-store';
import {
  cluster,
  type InjectedStep,
  InputError,
  type Simulation,
  simulation,
  type SimulationEvent,
  WaitError,
} from '../../../src/index';
import type { Faults } from '../../../src/scenario/generated/validators';
import { parameterOf } from '../../../src/membership/core/parameters';
import { hasEffect } from '../../../src/scenario/model/fault-traits';
import { workloadClientsOf } from '../../../src/scenario/model/machines';
import { RandomRoot } from '../../../src/simulation/random';

const slow = { latency: { distribution: 'uniform', min: '1ms', max: '40ms' } };
const repaired = { hints: {}, readRepair: 'async' };

/** The options and plug-ins of each kind of cluster. */
export const CLUSTERS: Readonly<Record<string, readonly [object, object?]>> = {
  'no store': [{ membership: 'swim', network: slow }],
  'an operator ring': [{ replication: {}, ring: { pending: 'slot' } }],
  'an auto ring': [{ replication: {}, ring: 'auto', network: slow }],
  'hints and a disk': [
    { replication: repaired, storage: { kind: 'log' }, cpu: { perMessage: '1ms' } },
  ],
  'sloppy quorums': [{ replication: { quorum: 'sloppy', hints: { countTowardW: true } } }],
  'anti-entropy': [
    { replication: { antiEntropy: { every: '1h' }, clock: 'vector' }, membership: 'phi' },
  ],
  lifeguard: [{ replication: {}, ring: 'auto', membership: 'lifeguard' }],
  production: [
    { preset: 'production', workload: { clients: 1, thinkTime: '100ms', from: '0s', to: '1s' } },
  ],
  "a user's protocol": [{ replication: {}, ring: 'auto' }, { protocol: gossip }],
  "a user's store": [{ replication: {} }, { store: quorumStore }],
};

const CHANGES = [
  ...(['suspected', 'removed', 'left', 'joined', 'returned'] as const),
  ...(['started', 'crashed', 'stopped'] as const),
  ...(['ringChanged', 'rebuilt', 'hintDelivered', 'completed'] as const),
];
const KEYS = ['a', 'b', 'c', 'd'];

interface Choices {
  readonly a: string;
  readonly b: string;
  readonly all: readonly string[];
  /** The node that does not start with the others. */
  readonly spare: string;
  readonly key: string;
  readonly time: string;
  readonly lasting: { readonly for?: string };
  readonly restart: { readonly restartAfter?: string };
}

/** The steps of each kind. `heal` is a call of its own, and the others need `apps` or `actions`. */
const STEPS: Record<
  Exclude<keyof Faults, 'heal' | 'upgrade' | 'interrupt' | 'act'>,
  (choices: Choices) => unknown[]
> = {
  crash: ({ a, restart }) => [
    { nodes: a, ...restart },
    { nodes: a, wipe: true, ...restart },
    { nodes: a, unsynced: 'lost', ...restart },
  ],
  start: ({ a, spare }) => [a, spare],
  leave: ({ a, restart }) => [{ nodes: a, ...restart }],
  stop: ({ a, restart }) => [{ nodes: a, ...restart }],
  rollingRestart: ({ a, b, time }) => [{ nodes: [...new Set([a, b])], downFor: time }],
  pause: ({ a, lasting }) => [{ nodes: a, ...lasting }],
  resume: ({ a }) => [a],
  partition: ({ a, all, lasting }) =>
    [false, true].map((oneWay) => ({
      groups: [[a], all.filter((n) => n !== a)],
      oneWay,
      ...lasting,
    })),
  link: ({ a, b, lasting }) =>
    [
      { to: a, loss: '100%' },
      { from: a, hold: true },
      { from: a, to: b, cut: true },
      { to: a, loss: '50%' },
      { from: a, latency: '2s' },
      { from: a, latency: '30s' },
      { to: a, latency: '100ms' },
      { from: a, bandwidth: '1B' },
      { to: a, duplicate: '50%', reorder: '50%' },
      { to: a, operations: ['put'], cut: true },
    ].map((link) => ({ ...link, ...lasting })),
  slow: ({ a, lasting }) => [{ nodes: a, by: 100, ...lasting }],
  lose: ({ a, b }) => [{ from: a, to: b }],
  clock: ({ a }) => [
    { nodes: a, step: '100ms' },
    { nodes: a, drift: '1000ppm' },
    { nodes: a, drift: '-900000ppm' },
  ],
  addOwner: ({ a, spare }) => [spare, { node: spare, replaces: a }],
  removeOwner: ({ a }) => [a],
  forceRemove: ({ a }) => [a],
  disk: ({ a }) => [
    { nodes: a, slow: '500ms' },
    { nodes: a, full: true },
    { nodes: a, fails: ['write'] },
  ],
  plant: ({ a, key }) => [
    { nodes: a, key, value: 'planted' },
    { nodes: a, key, deleted: true },
  ],
  repair: ({ a }) => [a],
  surge: ({ lasting }) => [{ by: 10, ...lasting }],
  burst: ({ key }) =>
    ['0s', '2s'].map((over) => ({
      clients: ['c1'],
      keys: [key],
      operations: ['put'],
      count: 3,
      over,
    })),
  backup: ({ a }) => [a],
  restore: ({ a }) => [a],
  clone: ({ a }) => [a],
  changeAddress: ({ a }) => [a],
};

export interface Trial {
  readonly result: 'right' | 'undone' | 'lost' | 'early' | 'stuck';
  /** The calls, and what went wrong. */
  readonly story: readonly string[];
}

/** Makes random calls, waits with `settle`, and then watches the cluster for a minute. */
export function settleAfterRandomCalls(kind: string, seed: string): Trial {
  const random = new RandomRoot(seed).stream(kind);
  const pick = <T>(list: readonly T[]) => list[random.below(list.length)]!;
  const all = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'].slice(0, pick([4, 5, 6]));
  const spare = all.at(-1)!;
  const [options, plugins] = CLUSTERS[kind]!;
  const scenario = cluster(
    { duration: '1h', nodes: all.length, later: [spare], ...options } as never,
    plugins,
  );
  const sim = simulation(scenario, { seed }).settle();
  const story: string[] = [];
  /** The faults by the name that a failed wait has for their steps. */
  const faults = new Map<string, InjectedStep>();
  const attempt = (text: string, call: () => unknown) => {
    try {
      call();
      story.push(text);
      return true;
    } catch (error) {
      if (error instanceof InputError) return false;
      throw error;
    }
  };

  for (const key of KEYS) attempt('put', () => sim.node('n1').put(key, 'first'));
  sim.settle();
  story.length = 0;
  for (let calls = pick([1, 2, 3, 4]); calls > 0;) {
    const [a, b] = [all.slice(0, -1), all].map(pick) as [string, string];
    const key = pick(KEYS);
    const time = pick(['1ms', '50ms', '1s', '4s', '8s']);
    const isTimed = pick([true, true, false]);
    const lasting = isTimed ? { for: time } : {};
    const restart = isTimed ? { restartAfter: time } : {};
    const [name, valuesOf] = pick([
      ...Object.entries(STEPS),
      ...Object.entries(STEPS).filter(([each]) => ['crash', 'link'].includes(each)),
    ]);
    const step = { [name]: pick(valuesOf({ a, b, all, spare, key, time, lasting, restart })) };
    const wipe = pick([true, false]);
    const inject = () => faults.set(sim.inject(step as InjectedStep).id, step as InjectedStep);
    const [text, call] = pick<[string, () => unknown]>([
      ...Array<[string, () => unknown]>(6).fill([JSON.stringify(step), inject]),
      [
        `restart ${a}, wipe: ${wipe}`,
        () => {
          sim.restart(a, { wipe });
        },
      ],
      [
        'heal',
        () => {
          sim.heal();
        },
      ],
      [`put ${key} via ${a}`, () => sim.node(a).put(key, `value ${calls}`)],
      [
        `${wipe ? 'delete' : 'read'} ${key} via ${a}`,
        () => sim.node(a)[wipe ? 'delete' : 'read'](key),
      ],
    ]);
    if (!attempt(text, call)) continue;
    calls--;
    const pause = pick(['', '', '1ms', '50ms', '2s', '4s', '30s'] as const);
    if (pause !== '') attempt(`run for ${pause}`, () => sim.runFor(pause));
  }
  return new Judge(sim, all, faults, story, attempt).judge();
}

const isLasting = (step: InjectedStep) =>
  ['link', 'partition', 'slow', 'disk', 'clock'].some((kind) => kind in step);

/** A disk fails when it is next used, and these links lose only some of the messages between two nodes. */
const isUnpredictable = (step: InjectedStep) =>
  'disk' in step || ('link' in step && /"loss":"50%"|"cut"/.test(JSON.stringify(step)));

class Judge {
  constructor(
    private readonly sim: Simulation,
    private readonly names: readonly string[],
    private readonly faults: Map<string, InjectedStep>,
    private readonly story: string[],
    private readonly attempt: (text: string, call: () => unknown) => boolean,
  ) {}

  judge(): Trial {
    const { sim, story } = this;
    sim.runUntil(Math.max(sim.now, (workloadClientsOf(sim.scenario)?.lastTick ?? -1) + 1));
    let result: Trial['result'] = 'right';
    for (;;) {
      const message = this.trySettle();
      if (message !== undefined) {
        result = 'undone';
        if (this.undo(message)) continue;
        // No step brings back the disks of a majority.
        const wipes = story.filter((call) => /wipe"?: ?true|restore/.test(call)).length;
        if (wipes > 1 && message.includes('lost the ring state')) return { result: 'lost', story };
        // Nor does one recall the messages that a link without bandwidth has queued for hours.
        if (story.join().includes('bandwidth') && message.includes('is on its way'))
          return { result: 'lost', story };
        return { result: 'stuck', story: [...story, message] };
      }
      const steps = sim.record().plan.faults.length;
      const before = this.look();
      const held = [...before.keys()].filter((what) => {
        const [name, key] = what.split(' ');
        return key !== undefined && sim.node(name!).stored(key) !== undefined;
      });
      const from = sim.now;
      sim.runFor('1min');
      const changes = this.changesSince(from, before, held);
      if (changes.length === 0) return { result, story };
      // The minute was not undisturbed if a fault ended in it, or if one strikes only by chance or on use.
      if (sim.record().plan.faults.length > steps) continue;
      if (this.endLastingFaults(isUnpredictable)) continue;
      return { result: 'early', story: [...story, `settled at ${from}`, ...changes] };
    }
  }

  private trySettle(): string | undefined {
    try {
      // A timer that was set on a slow clock stays ten times as long after the drift has ended.
      const hadSlowClock = this.story.join().includes('-900000ppm');
      this.sim.settle({ within: hadSlowClock ? '10min' : '2min' });
      this.story.push('settle');
      return undefined;
    } catch (error) {
      if (error instanceof WaitError) return error.message.replace(/\n {4}/g, ' ');
      throw error;
    }
  }

  /** Resumes and starts the nodes that are in the way, or else ends the faults. Returns whether it did. */
  private undo(message: string): boolean {
    const { sim, attempt } = this;
    const [obstacles = '', faults = ''] = message.split('Faults in effect');
    const nodesThatAre = (state: string) =>
      obstacles.match(new RegExp(`n\\d(?=((, | and )n\\d)* (is|are|was) ${state})`, 'g')) ?? [];
    const strangers = obstacles.match(/n\d(?= was not ready: not a ring owner)/g) ?? [];
    const undone = [
      ...strangers.map((name) => attempt(`add ${name}`, () => sim.inject({ addOwner: name }))),
      ...nodesThatAre('paused').map((name) =>
        attempt(`resume ${name}`, () => {
          sim.resume(name);
        }),
      ),
      ...nodesThatAre('down').map((name) =>
        attempt(`start ${name}`, () => sim.inject({ start: name })),
      ),
    ];
    const namesOtherFault = /^ {2}(?!n\d is (down|paused),)/m.test(faults);
    return (namesOtherFault && this.endLastingFaults()) || undone.includes(true);
  }

  private endLastingFaults(isEnded = isLasting): boolean {
    const lasting = [...this.faults].filter(([, step]) => isEnded(step));
    for (const [id] of lasting) this.faults.delete(id);
    return lasting
      .map(([id]) =>
        this.attempt(`heal ${id}`, () => {
          this.sim.heal(id);
        }),
      )
      .includes(true);
  }

  private look(): Map<string, string> {
    const { sim } = this;
    const hasPushPull =
      Number(parameterOf(sim.scenario.cluster.membership, 'pushPullIntervalTicks')) > 0;
    const hasStore = sim.scenario.cluster.store !== undefined;
    const states = this.names.flatMap((name): [string, unknown][] => {
      const node = sim.node(name);
      if (!node.isUp) return [[name, 'down']];
      const members = Object.entries(node.view()).filter(([, { state }]) => state !== 'removed');
      // Push-pull may yet bring a refutation that gossip has missed, so only the node's own counts.
      if (hasPushPull)
        for (const [other, belief] of members)
          if (other !== name) Object.assign(belief, { incarnation: 0 });
      const keys = (hasStore ? KEYS : []).map((key): [string, unknown] => {
        const { deleted = true, value, siblings } = node.stored(key) ?? {};
        return [`${name} ${key}`, [node.replicasOf(key), deleted ? null : [value, siblings]]];
      });
      return [[name, members], ...keys];
    });
    return new Map(states.map(([what, state]) => [what, JSON.stringify(state)]));
  }

  /** A suspicion or a removal may be over again by the end of the minute, so the events count too. */
  private changesSince(
    from: number,
    before: Map<string, string>,
    held: readonly string[],
  ): string[] {
    const { sim } = this;
    const events = sim.events
      .where({ kind: CHANGES, time: { from } })
      .filter((event) => !this.isChance(event));
    if (events.length > 0) return events.slice(0, 3).map((event) => JSON.stringify(event));
    const after = this.look();
    // Anti-entropy, which the user's store has too, replaces a record. It is no excuse for a missing one.
    const { store, customStore } = sim.scenario.cluster;
    const isRepaired = (what: string) =>
      (store?.antiEntropy ?? customStore) !== undefined &&
      held.includes(what) &&
      this.names.some((name) => before.get(what.replace(/^n\d/, name)) === after.get(what));
    return [...before].flatMap(([what, state]) =>
      state === after.get(what) || isRepaired(what)
        ? []
        : `${what}: ${state} -> ${after.get(what)!}`,
    );
  }

  /** Gossip to random peers can miss a node by chance, for a whole timeout in which there is no fault. */
  private isChance({ kind, time }: SimulationEvent): boolean {
    const { scenario, plan } = this.sim.record();
    const failTicks = Number(parameterOf(scenario.cluster.membership, 'failTicks') ?? Infinity);
    const outages = plan.faults.filter((step) => hasEffect(step, 'links', 'heal', 'resume', 'up'));
    const hasSlowClock = [...this.faults.values()].some((step) =>
      JSON.stringify(step).includes('-900000ppm'),
    );
    return kind === 'suspected' && !hasSlowClock && time - failTicks >= (outages.at(-1)?.at ?? 0);
  }
}
