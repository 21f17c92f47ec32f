/** A membership protocol to complete. So far, each node knows only itself. */

import { fields, membershipProtocol } from 'ringsim';

export default membershipProtocol({
  name: 'mine',
  async: true,
  messages: { heartbeat: { fields: { beat: fields.counter } } },
  // `inCourse` is the default, in ticks, for the course's scenarios.
  parameters: {
    periodTicks: { what: 'Gossip interval.', kind: 'time', min: 1, default: '500ms', inCourse: 1 },
    removeTicks: { what: 'Removal timeout.', kind: 'time', min: 1, default: '10s', inCourse: 20 },
  },
  // The time for every node to remove a failed member. The checks allow about twice as long.
  noticeTicks: ({ removeTicks }) => 2 * removeTicks,
  // What the protocol must survive without removing a live node. `conformance` tests each claim.
  pauseToleranceTicks: ({ removeTicks }) => Math.floor(removeTicks / 4),
  lossTolerance: 0.1,
  maxNodes: 30,
  maxClockStepTicks: 60_000,

  // Runs each time a node boots.
  create(host, { introducers, periodTicks }) {
    let beat = 0;

    async function gossip() {
      for (;;) {
        beat++;
        for (const introducer of introducers) {
          if (introducer !== host.self) host.send(introducer, { kind: 'heartbeat', beat });
        }
        // TODO: Send heartbeats to host.members() too. If a member was silent for removeTicks, call
        // host.updateView(member, 'removed').
        await host.sleep(periodTicks);
      }
    }

    // The loop runs until the node stops, so do not await it.
    void gossip();
    return {
      onMessage(_from, _message) {
        // TODO: Call host.updateView(from, 'alive'), and spread what you know about other members.
      },
      onLeave() {
        // TODO: Tell the members, so that they call host.updateView(member, 'left').
      },
      inspect: () => ({ beat, members: host.members() }),
    };
  },
});
