/**
 * The field of a handshake message. It has the size and digest of `json`, but serializes and hashes
 * the sender's profile only once, because a profile is immutable and is sent many times.
 */

import { type Digest, type Field, json } from '../../host/base/fields';
import type { Greeting, GreetingReply, Profile } from './greeting';

type DigestState = Readonly<Pick<Digest, 'low' | 'high'>>;

/** The start of a message's JSON, up to the end of its profile. */
interface Head {
  readonly text: string;
  /** The head's effect on a digest, by the low word before it, which varies with the length. */
  readonly effects: Map<number, { readonly highBefore: number; readonly after: DigestState }>;
}

/** A text field starts with its length. */
const LENGTH_BYTES = 2;

const NO_SENDER = { sender: undefined };

const heads = new WeakMap<Profile, Head>();

/** `sender` must be the first field of every message. */
export function greetingBody<T extends Greeting | GreetingReply>(): Field<T> {
  /** A message is measured right after it has been hashed. */
  let latest: T | undefined;
  let latestTail = '';
  const tailOf = (body: T) => {
    if (body !== latest) latestTail = JSON.stringify({ ...body, ...NO_SENDER }).slice(1);
    latest = body;
    return latestTail;
  };
  const lengthOf = (body: T) => headOf(body.sender).text.length + tailOf(body).length;
  return {
    ...json<T>(),
    size: (body) => LENGTH_BYTES + lengthOf(body),
    digest: (body, digest) => {
      digest.add(lengthOf(body));
      addHead(headOf(body.sender), digest);
      digest.addCharacters(tailOf(body));
    },
  };
}

function headOf(profile: Profile): Head {
  return heads.getOrInsertComputed(profile, () => ({
    text: `{"sender":${JSON.stringify(profile)},`,
    effects: new Map(),
  }));
}

function addHead({ text, effects }: Head, digest: Digest): void {
  const { low, high } = digest;
  const known = effects.get(low);
  if (known?.highBefore === high) {
    digest.low = known.after.low;
    digest.high = known.after.high;
    return;
  }
  digest.addCharacters(text);
  effects.set(low, { highBefore: high, after: { low: digest.low, high: digest.high } });
}
