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
  // The nodes show their keys through `stored`, so a search checks stabilization.
  transparent: true,
  maxClockStepTicks: 60_000,
  requests: { execute: { fields: { operation: fields.operation }, reply: fields.json<Reply>() } },

  // Runs each time a node boots.
  create(host, { timeoutTicks }) {
    /** A deleted key has the value undefined, which is called a tombstone. */
    const values = new Map<string, string | undefined>();

    /** Applies an operation to this node's table, and logs it for the course's grader. */
    function execute(operation: StoreOperation): Reply {
      const { type, key, value } = operation;
      const old = values.get(key);
      let result: StoreResult = 'ok';
      if (type === 'create' && old !== undefined) result = 'exists';
      else if (type !== 'create' && type !== 'put' && old === undefined) result = 'notFound';
      else if (type === 'delete') values.set(key, undefined);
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
        // TODO: Copy each key to the nodes that have become its replicas, or that have restarted.
        // Resend each copy until it is confirmed.
      },
      inspect: () => Object.fromEntries(values),
      stored: () => values,
      plant: (key, value) => values.set(key, value),
    };
  },
});
