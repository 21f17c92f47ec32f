/** `ringsim/client` as simulated programs see it: the real library, which also reports its calls. */

import type { CallResult, ClientCall } from '../../../node/client/cluster-client';
import { SocketHost } from '../../../server/client/socket-host';
import type { CallDescription } from '../../../runtime/services';
import { link } from '../../../runtime/modules/link';

export * from '..';

const TEXT_MAX = 200;

// eslint-disable-next-line @typescript-eslint/unbound-method -- it is called with its receiver
const { submit } = SocketHost.prototype;

SocketHost.prototype.submit = function (this: SocketHost, call, timeoutMs, done) {
  const site = link.site();
  const description = describeCall(call);
  const request: number = submit.call(this, call, timeoutMs, (result) => {
    const reply = describeResult(description.command, result);
    link.callHost(() => {
      link.services.replied(request, reply, result.outcome !== 'ok');
    });
    done(result);
  });
  link.callHost(() => {
    link.services.called(request, description, site);
  });
  return request;
};

/** Names a call after the method that makes it. */
function describeCall(call: ClientCall): CallDescription {
  if (call.operation === 'scan') return { command: 'scan', key: '', args: [] };
  const { operation, key, change } = call;
  const { action, condition, expected, operand, returns } = change;
  const described = (command: string, ...values: string[]) => ({
    command,
    key,
    args: [key, ...values.map(decode)],
  });
  if (operation === 'read') return described('get');
  if (operation === 'put') return described('put', operand);
  if (operation === 'delete') return described('delete');
  if (returns === 'token') return described('lock');
  if (action === 'keep') return described('extend');
  if (action === 'delete') return described('release');
  if (action === 'increment') return described('increment', operand);
  return described('compareAndSet', condition === 'absent' ? '(nil)' : expected, operand);
}

function describeResult(command: string, result: CallResult): string {
  const { outcome, reason, status, existed, previous, number, page } = result;
  if (outcome !== 'ok')
    return `${reason || 'timed out or aborted'}${outcome === 'unknown' ? '; may have been applied' : ''}`;
  if (command === 'get') return existed ? JSON.stringify(decode(previous)) : '(nil)';
  if (command === 'scan') return `keys: ${page!.keys.length}`;
  if (command === 'put') return 'OK';
  if (command === 'delete') return String(existed);
  return number || String(status === 'applied');
}

function decode(bytes: string): string {
  const text = Buffer.from(bytes.slice(0, TEXT_MAX), 'latin1').toString();
  return bytes.length > TEXT_MAX ? `${text}...` : text;
}
