import { switchFlag } from './flag-types';

export const INCLUDE_SECRETS_FLAG = switchFlag(
  'Let the output hold files that are hidden, private or ignored by git, and make it readable only by you',
);
