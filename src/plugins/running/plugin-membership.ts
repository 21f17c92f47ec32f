/** A custom protocol as the membership layer of a node. */

import type { Membership } from '../../membership/core/membership';
import type { MembershipOptions } from '../../membership/core/parameters';
import { PluginRuntime } from './plugin-runtime';
import type { PluginView } from './plugin-view';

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
