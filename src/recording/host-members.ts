/** Takes a `ClusterHost` apart into functions and constants, and builds one from such parts. */

import type { ClusterHost } from '../node/cluster/cluster-host';

type HostFunction = (...args: unknown[]) => unknown;
type Clocks = Pick<ClusterHost, 'monotonicNow' | 'wallNow'>;

/** Names every function and constant of `T`, including those of its nested objects. */
type Members<T> = T extends number | ((...args: never) => unknown)
  ? true
  : { readonly [K in keyof T]-?: Members<NonNullable<T[K]>> };

/** To record a new member, list it here. A function's arguments and result must be plain data. */
const MEMBERS: Members<Omit<ClusterHost, keyof Clocks | 'knobs'>> = {
  maxMessageBytes: true,
  disk: { submit: true, table: { get: true, scan: true, setAside: true } },
  random: { below: true },
  runProgram: true,
  setTimer: true,
  cancel: true,
  record: true,
  greet: true,
  resolve: true,
  sendTo: true,
  sendToSelf: true,
  discard: true,
  reply: true,
  save: true,
  abort: true,
  restart: true,
  halt: true,
};

/** Returns a host's bound functions and its constants, by paths such as `disk.submit`. */
export function listHostMembers(host: ClusterHost) {
  const functions = new Map<string, HostFunction>();
  const constants: Record<string, unknown> = {};
  const visit = (owner: object, members: object, prefix: string) => {
    for (const [name, nested] of Object.entries(members) as [string, true | object][]) {
      const member: unknown = Reflect.get(owner, name);
      if (member === undefined) continue;
      if (nested !== true) visit(member as object, nested, `${prefix}${name}.`);
      else if (typeof member !== 'function') constants[prefix + name] = member;
      else functions.set(prefix + name, (member as HostFunction).bind(owner));
    }
  };
  visit(host, MEMBERS, '');
  return { functions, constants };
}

/** @param calls the paths of the functions, which `call` creates */
export function buildHost(
  calls: readonly string[],
  constants: Readonly<Record<string, unknown>>,
  { call, ...clocks }: Clocks & { readonly call: (path: string, index: number) => HostFunction },
): ClusterHost {
  const build = (members: object, prefix: string): object | undefined => {
    const entries = Object.entries(members).flatMap(([name, nested]: [string, true | object]) => {
      const path = prefix + name;
      const index = calls.indexOf(path);
      const leaf = index < 0 ? constants[path] : call(path, index);
      const member = nested === true ? leaf : build(nested, `${path}.`);
      return member === undefined ? [] : [[name, member] as const];
    });
    return entries.length === 0 ? undefined : Object.fromEntries(entries);
  };
  return { ...build(MEMBERS, ''), ...clocks } as ClusterHost;
}
