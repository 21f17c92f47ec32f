/** Validates the JSON that a node reads from its peers and from `node.json`. Unknown fields are ignored. */

import * as z from 'zod';
import { ADDRESS_MAX } from '../host/base/address';
import { ZONE_NAME } from '../hash-table/ring/placement/zones';
import { MEMBER_STATES } from '../node/cluster/greeting';

const count = z.int().nonnegative();
const name = z.string().max(512);
const number = z.int().min(1).max(ADDRESS_MAX);
const settings = z.record(name, name);
const contact = z.object({ host: name.regex(/^\P{C}*$/u), port: count.max(65_535) });
const zone = z.string().regex(ZONE_NAME);
const founderZones = z.array(z.object({ node: number, zone })).optional();
const history = z.array(z.object({ boot: count, session: count, checkpoint: count }));

const peer = contact.extend({
  number,
  id: name,
  boot: count,
  session: count.optional(),
  checkpoint: count.optional(),
  storageId: count.optional(),
  restores: count.optional(),
  hasLeft: z.boolean().optional(),
  supportsAtomic: z.boolean().optional(),
  zone: zone.optional(),
  isWaiting: z.boolean().optional(),
  hasBegunJoin: z.boolean().optional(),
});
const peers = z.array(peer);

const profile = contact.extend({
  id: name,
  session: count,
  storageId: count,
  settings,
  supportsAtomic: z.boolean().optional(),
  zone: zone.optional(),
  supportsZones: z.boolean().optional(),
  protocol: count.optional(),
  expects: count.optional(),
  member: z
    .object({
      cluster: name,
      number,
      state: z.enum(MEMBER_STATES),
      boot: count,
      history,
      restores: count,
      isRebuilding: z.boolean(),
      isAtomic: z.boolean().optional(),
      isWaiting: z.boolean().optional(),
      conditions: z.array(z.string()).optional(),
    })
    .optional(),
});

export const greetingSchema = z.object({
  sender: profile,
  sentAt: count,
  wantsPeers: z.boolean(),
  isListed: z.boolean(),
});

export const replySchema = z.object({
  sender: profile,
  sentAt: count,
  founders: z.array(number),
  founderZones,
  peers,
  rejection: z.string().max(4096).optional(),
  duplicate: contact.optional(),
  owners: z.array(number).optional(),
  heardFrom: z.array(name).optional(),
});

const member = z.object({
  cluster: name,
  number,
  id: name,
  storageId: count,
  boot: count,
  isMember: z.boolean(),
  peers,
  settings: settings.optional(),
});

/**
 * The schema of `node.json` in format version 1, which is converted to the current format when
 * read.
 */
export const firstIdentitySchema = member
  .extend({ founder: number })
  .transform(({ founder, ...rest }) => ({
    ...rest,
    founders: [founder],
    history: [],
    restores: 0,
  }));

export const identitySchema = z.union([
  member.extend({
    founders: z.array(number).min(1),
    founderZones,
    zone: zone.optional(),
    history,
    restores: count,
    address: contact.optional(),
    claimedBy: contact.optional(),
    isNew: z.boolean().optional(),
    isAtomic: z.boolean().optional(),
  }),
  z.object({ id: name, storageId: count, rejoin: z.array(contact) }),
]);
