/** What all of the explorer's runs of one scenario and seed share. */

import { createApplication } from '../../application/create-application';
import { stepperSettingsOf } from '../../application/schedule/stepper';
import type { Address } from '../../host/base/address';
import type { Message } from '../../host/base/message';
import type { AdaptedPlugin } from '../../plugins/running/adapted-plugin';
import { type AdaptedStore, referenceTo } from '../../plugins/running/attached-store';
import type { MembershipChange } from '../../plugins/running/store-api';
import { ringOf } from '../../hash-table/ring/placement/initial-ring';
import type { LibraryCache } from '../../runtime/process-types';
import { withFreshModules } from '../../scenario/builder/plugins';
import { noticeTicksOf, optionsOf, pluginsIn } from '../../scenario/model/cluster-plugins';
import { ringPlan, type Scenario, startingNodes, startTick } from '../../scenario/model/scenario';

export interface View {
  readonly node: Address;
  /** Whether the store was created in the same tick. */
  readonly isAtBoot: boolean;
  readonly tick: number;
  readonly members: readonly Address[];
  /** Undefined in the view with which the store is created. */
  readonly change: MembershipChange | undefined;
}

/** Whether one plug-in runs on each node, with at most a built-in membership protocol. */
export function canRunBare({ cluster }: Scenario): boolean {
  const [plugin, second] = pluginsIn(cluster);
  const hasBuiltInStore = cluster.store !== undefined && cluster.customStore === undefined;
  return plugin !== undefined && second === undefined && !hasBuiltInStore;
}

export class BareSetup {
  plugin: AdaptedPlugin;
  readonly options: object;
  readonly settings;
  readonly starts;
  readonly ownsView: boolean;
  readonly checksInvariants: boolean;
  /** The kinds of message that a handler has received. */
  readonly arrived = new Set<string>();
  /** Undefined until a store uses its membership protocol. The run in which it first does is void. */
  views: View[] | undefined;
  readonly libraryCache: LibraryCache = {
    isEnabled: false,
    instances: new Map(),
    bytes: 0,
    calls: 0,
    jobs: 0,
  };
  private readonly kinds = new Map<string, string>();
  private readonly replicas = new Map<string, Address[]>();

  constructor(
    readonly scenario: Scenario,
    private readonly seed: string,
  ) {
    const { cluster, expect } = scenario;
    this.plugin = this.reload();
    this.options = optionsOf(this.plugin, cluster);
    this.settings = stepperSettingsOf(scenario);
    this.starts = startingNodes(cluster).map((node) => ({ node, tick: startTick(scenario, node) }));
    this.ownsView = this.plugin.kind === 'protocol' || this.plugin.ownsNode;
    this.checksInvariants = expect.some(({ check }) => check === 'invariants');
  }

  /** Discards any state that earlier runs have left in the plug-in's module. */
  reload(): AdaptedPlugin {
    return (this.plugin = pluginsIn(withFreshModules(this.scenario).cluster)[0]!);
  }

  /** Returns the name that schedules use for the kind of a message. */
  kindOf(message: Message): string {
    let kind = this.kinds.get(message.kind);
    if (kind === undefined)
      this.kinds.set(message.kind, (kind = this.plugin.messages.toWire(1, message).kind));
    return kind;
  }

  replicasOf(key: string, members: readonly Address[]): Address[] {
    const { cluster } = this.scenario;
    const id = `${members.join()} ${key}`;
    if (!this.replicas.has(id)) {
      const ring = ringOf(ringPlan(cluster).space, members);
      this.replicas.set(
        id,
        ring.preferenceList(key, cluster.store!.replicas).map(({ address }) => address),
      );
    }
    return [...this.replicas.get(id)!];
  }

  bootViewsOf(address: Address): View[] {
    this.views ??= this.recordViews();
    return this.views.filter(({ node, isAtBoot }) => isAtBoot && node === address);
  }

  /** A schedule never holds a built-in protocol, so all runs without a crash have the same views. */
  private recordViews(): View[] {
    const { scenario, seed } = this;
    const { cluster } = scenario;
    const views: View[] = [];
    const none = () => new Map<string, never>();
    const recorder: AdaptedStore = {
      ...(this.plugin as AdaptedStore),
      path: undefined,
      isTransparent: false,
      invariants: none,
      eventually: none,
      sometimes: none,
      assumptions: none,
      create: (host) => {
        const bootTick = host.wallNow();
        const record = (change?: MembershipChange) => {
          const node = host.self;
          const tick = host.wallNow();
          const members = host.members();
          views.push({ node, isAtBoot: tick === bootTick, tick, members, change });
        };
        record();
        return { onMessage: none, onMembershipChange: record };
      },
    };
    const schedule = { from: 0, seed: 0, steps: [] };
    const recorded = { ...cluster, customStore: referenceTo(recorder) };
    const { kernel } = createApplication({ ...scenario, cluster: recorded, schedule }, seed);
    kernel.advance(startTick(scenario, cluster.nodes) + Math.ceil(noticeTicksOf(scenario)));
    return views;
  }
}
