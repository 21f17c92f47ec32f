import { compareExplanations } from './compare-explanations';
import { CLUSTER_SEEDS } from './seeds';

compareExplanations(CLUSTER_SEEDS, [
  'no step',
  'one step',
  'several steps',
  'several causes',
  'blame',
]);
