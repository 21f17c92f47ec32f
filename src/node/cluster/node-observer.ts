import type { Address } from '../../host/base/address';
import type { AnyKinded, Message } from '../../host/base/message';
import type { Command } from '../../hash-table/requests/command';

/** Lets the simulator follow an active node, before each step takes effect. It must change nothing. */
export interface NodeObserver {
  /** Called for each message that the node handles, which excludes those of unadmitted peers. */
  onReceived(message: Message, from: Address): void;
  /** Called even if the message is then discarded for lack of a connection. */
  onSent(message: Message, to: Address): void;
  onEvent(event: AnyKinded): void;
  onSubmitted(command: Command): void;
  onAnswered(command: Command): void;
}
