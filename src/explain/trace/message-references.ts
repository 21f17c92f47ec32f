/** Relates the store's messages to their requests. */

import type { Version } from '../../host/stored-record';

/** The fields by which a message or event refers to a key, or a reply to its request. */
export interface References {
  readonly kind?: string;
  readonly key?: string;
  readonly keys?: readonly string[];
  readonly entries?: readonly References[];
  readonly lists?: readonly References[];
  readonly client?: number;
  readonly request?: number;
  readonly stamp?: Version;
  readonly ballot?: Version;
  readonly record?: { readonly version: Version };
  readonly options?: { readonly expected?: string };
}

/** Whether a type of the built-in store's messages answers a request. */
export function isReply(type: string): boolean {
  return /Reply$|^(answer|streamKeys|clientRing|key(Response|Promise|Accepted|Refusal))$/.test(
    type,
  );
}

/** Returns every key that a message or event names. */
export function keysOf({ key, keys, entries, lists }: References): string[] {
  const parts = [entries, lists].flatMap((each) =>
    Array.isArray(each) ? (each as References[]) : [],
  );
  return [key ?? [], Array.isArray(keys) ? (keys as string[]) : [], ...parts.map(keysOf)].flat();
}

/** Returns what a request and its replies have in common. */
export function requestOf(data: References): string | undefined {
  const ballot = data.kind === 'keyAccept' ? data.record?.version : (data.ballot ?? data.stamp);
  if (ballot?.storageId !== undefined) return `${ballot.storageId}.${ballot.counter}`;
  return data.request === undefined ? undefined : `${data.client} ${data.request}`;
}
