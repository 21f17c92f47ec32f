/** The store of `ring-store.ts` as an async plug-in, which places its keys itself. */

import { keyValueStore } from 'ringsim';
import { DECLARATIONS, RingNode } from './ring-store';

export default keyValueStore({
  ...DECLARATIONS,
  async: true,
  transparent: true,
  create(host, options) {
    const node = new RingNode(host, options, { placesKeys: true });
    return {
      stored: () => node.stored(),
      plant: (key, value) => {
        node.plant(key, value);
      },
      replicasOf: (key) => node.replicasOf!(key),
      async onOperation(operation, respond) {
        await host.sleep(1);
        node.onOperation(operation, respond);
      },
      onMessage: node.onMessage.bind(node),
      onMembershipChange: node.onMembershipChange.bind(node),
    };
  },
});
