/** Reasons for dropping a message. Events store the index, so the order must not change. */
export const DROP_REASONS = [
  'too large',
  'network full',
  'nobody there',
  'unknown kind',
  'cut',
  'link full',
  'mailbox full',
  'queue full',
] as const;
/** Why a message was dropped. */
export type DropReason = (typeof DROP_REASONS)[number];
