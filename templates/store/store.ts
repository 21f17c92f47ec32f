/** A key-value store to complete. So far, each node keeps the keys that it coordinates to itself. */

import { fields, keyValueStore } from 'ringsim';
import type {
  Address,
  MembershipChange,
  MessageOf,
  Respond,
  StoreHost,
  StoreNode,
  StoreOperation,
  StoreResult,
} from 'ringsim';

const messages = { execute: { fields: { operation: fields.operation } } };
type Message = MessageOf<typeof messages>;

class MyStore implements StoreNode<Message> {
  private readonly values = new Map<string, string>();

  constructor(private readonly host: StoreHost<Message>) {}

  onOperation(operation: StoreOperation, respond: Respond): void {
    // TODO: Send the operation to host.replicasOf(operation.key), and respond when operation.quorum
    // replicas have replied. Use host.setTimer to respond with 'unknown' after a timeout.
    const result = this.execute(operation);
    respond(result, this.values.get(operation.key));
  }

  onMessage(_from: Address, _message: Message): void {
    // TODO: As a replica, execute the operation and reply. As a coordinator, count the replies.
  }

  onMembershipChange(_change: MembershipChange): void {
    // TODO: Copy each key to the nodes that have become its replicas.
  }

  inspect(): unknown {
    return Object.fromEntries(this.values);
  }

  /** Applies an operation to this node's table, and logs it for the course's grader. */
  private execute(operation: StoreOperation): StoreResult {
    const { type, key, value } = operation;
    const old = this.values.get(key);
    let result: StoreResult = 'ok';
    if (type === 'create' && old !== undefined) result = 'exists';
    else if (type !== 'create' && type !== 'put' && old === undefined) result = 'notFound';
    else if (type === 'delete') this.values.delete(key);
    else if (type !== 'read') this.values.set(key, value);
    this.host.recordServed(operation, result, old);
    return result;
  }
}

export default keyValueStore({
  name: 'mine',
  messages,
  // The second argument of `create` has the scenario's `replicas` and `timeoutTicks`.
  create: (host) => new MyStore(host),
});
