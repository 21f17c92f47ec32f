import { compareExplanations } from './compare-explanations';
import { COSTLY_SEEDS } from './seeds';

compareExplanations(COSTLY_SEEDS);
