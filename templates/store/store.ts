/** A key-value store to complete. So far, each node keeps the keys that it coordinates to itself. */

import { fields, keyValueStore } from 'ringsim';
import type { StoreOperation, StoreResult } from 'ringsim';

interface Reply {
  result: StoreResult;
  value?: string | undefined;
}

export default keyValueStore({
  name: 'mine',
  async: true,
  requests: { execute: { fields: { operation: fields.operation }, reply: fields.json<Reply>() } },

  // Runs each time a node boots.
  create(host, { timeoutTicks }) {
    const values = new Map<string, string>();

    /** Applies an operation to this node's table, and logs it for the course's grader. */
    function execute(operation: StoreOperation): Reply {
      const { type, key, value } = operation;
      const old = values.get(key);
      let result: StoreResult = 'ok';
      if (type === 'create' && old !== undefined) result = 'exists';
      else if (type !== 'create' && type !== 'put' && old === undefined) result = 'notFound';
      else if (type === 'delete') values.delete(key);
      else if (type !== 'read') values.set(key, value);
      host.recordServed(operation, result, old);
      return { result, value: values.get(key) };
    }

    return {
      async onOperation(operation, respond) {
        // TODO: Call all of host.replicasOf(operation.key) at once, and respond as soon as
        // operation.quorum of them have replied.
        try {
          const reply = await host.call(host.self, { kind: 'execute', operation }, timeoutTicks);
          respond(reply.result, reply.value);
        } catch {
          // The call timed out, but the replica may have executed the operation.
          respond('unknown');
        }
      },
      onRequest: { execute: (_from, { operation }) => execute(operation) },
      onMembershipChange(_change) {
        // TODO: Copy each key to the nodes that have become its replicas.
      },
      inspect: () => Object.fromEntries(values),
    };
  },
});
