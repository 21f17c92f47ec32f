import { describeDamage } from './support/damage-matrix';

describe.each([1, 3])('log storage in a cluster of %i', (size) => {
  describeDamage('log', size);
});
