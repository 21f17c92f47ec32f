/** A custom protocol as the membership layer of a node, or as the whole node. */

import type { Host, Reactor } from '../../host/host';
import { memberNames, type NodeStatus } from '../../node/node';
import type { Membership } from '../../membership/core/membership';
import type { MembershipOptions } from '../../membership/core/parameters';
import { PluginRuntime } from './plugin-runtime';
import { PluginView } from './plugin-view';
import type { PropertyMonitor } from './property-monitor';

export class PluginMembership extends PluginRuntime implements Membership {
  declare readonly view: PluginView;

  start(): void {
    const { host, monitor } = this;
    const { introducers } = monitor.options as MembershipOptions;
    // The course's log has a line for each of these events.
    if (!monitor.plugin.ownsNode) {
      if (introducers.includes(host.self)) host.record({ kind: 'groupStarted' });
      else host.record({ kind: 'joinTried', introducer: introducers[0] });
    }
    this.view.addSelf();
    this.open();
  }
}

/** Without a store, a `Node` would only forward each event to the protocol. */
export class ProtocolNode extends PluginMembership implements Reactor {
  constructor(host: Host, monitor: PropertyMonitor) {
    super(monitor.hostFor(host), monitor, new PluginView(host));
  }

  /** Every command is for a store or its ring. */
  onCommand(): void {
    return;
  }

  /** Has the keys of a `Node`'s status, because users' snapshots include undefined values. */
  status(): NodeStatus {
    return { members: memberNames(this.view), ring: undefined, store: undefined, clock: undefined };
  }

  override inspect(): unknown {
    return { members: super.inspect(), ring: undefined, store: undefined };
  }
}
