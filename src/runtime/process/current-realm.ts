import type { Realm } from '../realm';

declare const $realm: Realm;

/** Each boot evaluates this directory afresh, so its module-level state belongs to one process. */
export const realm = $realm;
export const { host, program } = realm;
