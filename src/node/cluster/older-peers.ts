/** Adapts messages to peers that cannot decode all of their fields. */

import type { Message } from '../base/message';
import type { KeyCommand } from '../requests/linearizable/messages';

/** A coordinator of a release before 0.5 executes a command whatever the size of the value. */
export function withoutSizeLimit(message: Message): Message {
  if (message.kind !== 'keyCommand') return message;
  const unlimited: KeyCommand = { ...(message as KeyCommand), storedBytesMax: undefined };
  return unlimited;
}
