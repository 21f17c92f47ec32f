import type { StoreOptions } from '../../hash-table/store/store-options';
import { fieldAt } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { requireFields } from './assertions';
import { requireInteger } from '../../common/validators';
import { store as fields } from '../generated/validators';

/** @throws InputError if the store options are invalid or conflict with each other */
export function requireStore(store: StoreOptions): void {
  requireFields('store', store, fields);
  const { replicas, readQuorum, writeQuorum, quorum, hints } = store;
  requireInteger(fieldAt('store', 'readQuorum'), readQuorum, 1, replicas);
  requireInteger(fieldAt('store', 'writeQuorum'), writeQuorum, 1, replicas);
  if (quorum === 'strict' && readQuorum + writeQuorum <= replicas) {
    const sum = `${readQuorum} + ${writeQuorum} <= ${replicas}`;
    const rule = `R + W > N so that read and write quorums intersect, but ${sum}`;
    const fix = 'raise `r` or `w`, or set `quorum: sloppy`';
    throw new InputError(fieldAt('store', 'quorum'), `strict needs ${rule}; ${fix}`);
  }
  if (quorum === 'sloppy' && hints === undefined) {
    const why = 'sloppy needs `hints`, because a fallback node stores writes as hints';
    throw new InputError(fieldAt('store', 'quorum'), why);
  }
  if (store.clockGuard === true && store.maxClockOffsetTicks === undefined) {
    throw new InputError(
      fieldAt('store', 'clockGuard'),
      'needs maxClockOffset, the maximum clock skew to tolerate',
    );
  }
  if (hints?.countTowardW === true && quorum !== 'sloppy') {
    const why = 'applies only with `quorum: sloppy`';
    throw new InputError(fieldAt('store', 'hints', 'countTowardW'), why);
  }
  if (store.clock === 'vector') requireVectorClockSupport(store);
  else if (store.maxSiblings !== undefined)
    throw new InputError(fieldAt('store', 'maxSiblings'), 'applies only with `clock: vector`');
}

function requireVectorClockSupport({ quorum, ties, dedupe }: StoreOptions): void {
  const reject = (name: string, value: string, why: string) => {
    const problem = `${value} cannot be combined with \`clock: vector\`, ${why}`;
    throw new InputError(fieldAt('store', name), problem);
  };
  if (quorum === 'sloppy')
    reject('quorum', 'sloppy', 'because each write must first read a quorum of its replicas');
  if (ties === 'arrival') reject('ties', 'arrival', 'which keeps both of two concurrent writes');
  if (dedupe === false) reject('dedupe', 'false', 'which always detects repeated writes');
}
