/** The checks that can pass only after all faults have ended and the cluster has recovered. */
const CONVERGENCE_CHECKS = [
  'viewsAgree',
  'failedRemoved',
  'ringChangesFinish',
  'replicated',
  'replicasAgree',
];

export function isConvergenceCheck(check: string): boolean {
  return CONVERGENCE_CHECKS.includes(check);
}
