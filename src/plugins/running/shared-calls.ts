/** The members of a plug-in's host that most handlers call, and that all nodes of a run share. */

import type { PluginHost } from './plugin-api';

export type HostCalls = Pick<PluginHost, 'send' | 'setTimer'> & Pick<PluginHost['random'], 'below'>;

/**
 * In a large cluster, each function that is bound to a node would be a cache miss. These act for
 * the node whose handler is running, so they also work after destructuring.
 */
export class SharedCalls implements HostCalls {
  running: HostCalls | undefined;

  readonly send: HostCalls['send'] = (to, message) => {
    (this.running ?? rejectOutside('send')).send(to, message);
  };

  readonly setTimer: HostCalls['setTimer'] = (delay, callback) =>
    (this.running ?? rejectOutside('setTimer')).setTimer(delay, callback);

  readonly below: HostCalls['below'] = (bound) =>
    (this.running ?? rejectOutside('random.below')).below(bound);
}

function rejectOutside(member: string): never {
  throw new TypeError(
    `host.${member} was called outside the node's handlers; call it in a handler, a timer or one of the \`actions\``,
  );
}
