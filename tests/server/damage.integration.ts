import { describeDamage } from './support/damage-matrix';

describe('log storage in a cluster of 1', () => {
  describeDamage('log', 1);
});

describe('log storage in a cluster of 3', () => {
  describeDamage('log', 3, { log: ['missing', 'empty', 'corrupt', 'truncated'] });
});
