/** Declares the requests, datagrams and TCP segments of an async plug-in as ordinary messages. */

import { IS_REQUEST } from '../../host/base/message';
import { SEGMENT_KIND, UNNAMED_DATAGRAM } from '../../host/base/segment';
import type { Transports } from '../../runtime/process-types';
import { REPLY_SUFFIX } from '../running/async-api';
import { fields } from '../running/field-types';
import { DATAGRAM, SEGMENT } from '../running/socket-fields';
import {
  type Members,
  type Reject,
  rejecter,
  requireKnownKeys,
  tableOf,
} from './plugin-definition';

export function isAsync(definition: unknown): definition is Members {
  return (definition as Members | null | undefined)?.['async'] === true;
}

/** @throws InputError if a declaration is invalid */
export function withWireMessages(
  definition: object,
  { importsDgram, importsTcp }: Transports = {},
): object {
  if (!isAsync(definition)) return definition;
  const { requests = {}, datagrams, ...rest } = definition;
  const reject: Reject = rejecter(String(rest['name']));
  const messages = { ...tableOf(rest['messages'] ?? {}, 'messages', reject) };
  const declare = (part: string, kind: string, declared: object) => {
    if (Object.hasOwn(messages, kind)) reject(part, `another message is named ${kind}; rename one`);
    messages[kind] = { fields: declared, [IS_REQUEST]: true };
  };
  for (const [kind, given] of Object.entries(tableOf(requests, 'requests', reject))) {
    const part = `requests.${kind}`;
    const { fields: own = { body: fields.json() }, reply = fields.json() } = tableOf(
      given,
      part,
      reject,
    );
    requireKnownKeys(given, ['fields', 'reply'], part, reject);
    const declared = tableOf(own, `${part}.fields`, reject);
    if ('call' in declared) reject(`${part}.fields.call`, 'this name is reserved');
    if (typeof (reply as Members | null)?.['read'] !== 'function')
      reject(`${part}.reply`, 'must be a field type, such as fields.struct({ ... })');
    declare(part, kind, { ...declared, call: fields.counter });
    declare(part, kind + REPLY_SUFFIX, { value: reply, call: fields.counter });
  }
  if (datagrams !== undefined) {
    const { kinds, kindOf } = tableOf(datagrams, 'datagrams', reject);
    if (!Array.isArray(kinds) || typeof kindOf !== 'function')
      reject('datagrams', 'needs a list of `kinds`, and a function `kindOf` that returns one');
    requireKnownKeys(datagrams, ['kinds', 'kindOf'], 'datagrams', reject);
    for (const kind of kinds) declare('datagrams', String(kind), DATAGRAM);
  } else if (importsDgram) declare('messages', UNNAMED_DATAGRAM, DATAGRAM);
  // It comes last, so that an unused import changes the number of no other kind.
  if (importsTcp) declare('messages', SEGMENT_KIND, SEGMENT);
  return Object.setPrototypeOf({ ...rest, messages }, Reflect.getPrototypeOf(definition)) as object;
}

const ORIGIN = Symbol.for('ringsim.origin');

export interface Origin {
  readonly definition: Members;
  /** Its members before a test could replace any. */
  readonly members: Members;
  /** The path or URL of the module whose top level defined the plug-in. */
  readonly module: string;
}

/**
 * Notes the origin on `create`, so that it survives in a modified copy of the definition. A
 * definition inside a function has none, because it may depend on the function's arguments.
 * @param define the function that the module has called
 */
export function noteOrigin(definition: object, define: (definition: never) => unknown): void {
  if (!isAsync(definition)) return;
  // Source maps rename the functions in a formatted stack.
  const hook = Object.getOwnPropertyDescriptor(Error, 'prepareStackTrace');
  Error.prepareStackTrace = (_, frames) => frames;
  const trace = { stack: [] as NodeJS.CallSite[] };
  Error.captureStackTrace(trace, define);
  const [caller] = trace.stack;
  if (hook === undefined) Reflect.deleteProperty(Error, 'prepareStackTrace');
  else Object.defineProperty(Error, 'prepareStackTrace', hook);
  const module = caller?.getScriptNameOrSourceURL();
  const isTopLevel = /^(Object\.<anonymous>)?$/.test(caller?.getFunctionName() ?? '');
  const value =
    module && isTopLevel ? { definition, members: { ...definition }, module } : undefined;
  Reflect.defineProperty(definition['create'] as object, ORIGIN, { value });
}

export function originOf({ create }: Members): Origin | undefined {
  return Reflect.get(Object(create), ORIGIN) as Origin | undefined;
}
