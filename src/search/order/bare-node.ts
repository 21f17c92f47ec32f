/** One boot of a plug-in in the explorer, with the host that it sees. */

import type { Pending, Stepper } from '../../application/schedule/stepper';
import type { Address } from '../../host/base/address';
import type { Message } from '../../host/base/message';
import type { Host } from '../../host/host';
import { PluginView } from '../../plugins/running/plugin-view';
import type { ProgramDisk } from '../../runtime/machine/hardware';
import type { PropertyMonitor } from '../../plugins/running/property-monitor';
import type { StoreHost, StoreNode } from '../../plugins/running/store-api';
import { Files } from '../../simulation/file-system';
import type { BareSetup, View } from './bare-setup';
import type { HostWithMachine } from '../../plugins/running/plugin-machines';
import type { Lan } from '../../runtime/machine/lan';

const ignore = () => undefined;

interface Cluster {
  readonly setup: BareSetup;
  readonly stepper: Stepper;
  readonly monitor: PropertyMonitor;
  readonly validates: boolean;
  readonly lan: Lan;
  send(from: Address, to: Address, message: Message): void;
  afterHandler(node: BareNode): void;
}

export class BareNode {
  readonly boot: number;
  /** Undefined until the node has recovered its records, and after its crash. */
  code: StoreNode | undefined;
  /** The numbers that summarize its state, and whether a handler may have outdated them. */
  leaves: readonly number[];
  hasRun = false;
  private readonly log: Uint8Array[];
  /** The length of the log at the latest completed sync, and at each pending operation. */
  private readonly synced: number[];
  private files: Files | undefined;
  private ownView: PluginView | undefined;
  /** The view of a built-in membership protocol. */
  private members: readonly Address[] | undefined;

  constructor(
    readonly self: Address,
    private readonly cluster: Cluster,
    previous: BareNode | undefined,
  ) {
    this.boot = (previous?.boot ?? 0) + 1;
    this.leaves = previous?.leaves ?? [];
    this.log = previous?.log ?? [];
    this.files = previous?.files;
    this.synced = [previous?.synced[0] ?? 0];
  }

  start(): void {
    if (this.cluster.setup.plugin.records === undefined) this.create();
    else this.sync(this.create.bind(this));
  }

  /** A record that was appended behind a pending sync has not reached the file. */
  crash(losesPower: boolean): void {
    this.code = undefined;
    this.log.length = this.synced[losesPower ? 0 : 1] ?? this.log.length;
    if (losesPower) this.files?.losePower('lost', { below: () => 0 });
  }

  changeView({ members, change }: View): void {
    this.members = members;
    this.code?.onMembershipChange?.(change!);
    this.cluster.afterHandler(this);
  }

  private create(): void {
    const { setup, stepper } = this.cluster;
    this.code = setup.plugin.create(this.host(), { ...setup.options }) as StoreNode;
    if (setup.ownsView || (this.code.onMembershipChange ?? setup.views) === undefined) return;
    for (const view of setup.bootViewsOf(this.self).slice(1).reverse())
      stepper.at(stepper.now, this.changeView.bind(this, view));
  }

  private sync(callback: () => void): void {
    this.synced.push(this.log.length);
    this.cluster.stepper.sync(this.self, () => {
      this.synced.shift();
      callback();
    });
  }

  private programDisk(): ProgramDisk {
    const wait: NonNullable<ProgramDisk['wait']> = (operation, done) => {
      const complete = () => {
        this.synced.splice(1, 1);
        done();
      };
      this.synced.push(this.log.length);
      this.cluster.stepper.sync(this.self, complete, operation === 'sync');
    };
    return { files: (this.files ??= new Files(this.cluster.setup.scenario.disk.fileSystem)), wait };
  }

  private get view(): PluginView {
    if (this.ownView !== undefined) return this.ownView;
    const host: Partial<Host> = { self: this.self, boot: this.boot, record: ignore };
    this.ownView = new PluginView(host as Host);
    this.ownView.addSelf();
    return this.ownView;
  }

  private host(): StoreHost & HostWithMachine & { libraryCache: object } {
    const { self, boot, log } = this;
    const { setup, stepper, monitor, validates } = this.cluster;
    const { random } = stepper.nodes[self]!;
    const { messages, events, records } = setup.plugin;
    const timers: Pending[] = [];
    const now = () => {
      monitor.hasReadClock = true;
      return stepper.now;
    };
    const members = () => [
      ...(setup.ownsView
        ? this.view.members()
        : (this.members ??= setup.bootViewsOf(self)[0]!.members)),
    ];
    return {
      self,
      boot,
      tickMicros: setup.scenario.tickMicros,
      libraryCache: setup.libraryCache,
      random: { below: (bound) => random.below(bound) },
      monotonicNow: now,
      wallNow: now,
      send: (to, message) => {
        if (validates) messages.toWire(to, message);
        if (to > 0 && to in stepper.nodes) this.cluster.send(self, to, message);
      },
      setTimer: (delay, callback) => timers.push(stepper.setTimer(self, delay, callback)),
      cancel: (timer) => {
        stepper.cancel(timers[timer - 1]);
      },
      disk: {
        recovered: log.map((bytes) => records!.catalog.decode(bytes)!),
        append: (record) => {
          if (validates) records!.require(record);
          log.push(records!.catalog.encode(record));
        },
        sync: this.sync.bind(this),
      },
      programDisk: () => this.programDisk(),
      lan: () => this.cluster.lan,
      record: validates ? events.require.bind(events) : ignore,
      recordServed: ignore,
      measure: ignore,
      members,
      replicasOf: (key) => setup.replicasOf(key, members()),
      stateOf: (member) =>
        setup.ownsView
          ? this.view.stateOf(member)
          : members().includes(member)
            ? 'alive'
            : undefined,
      updateView: (member, state, incarnation) => {
        this.view.update(member, state, incarnation);
      },
    };
  }
}
