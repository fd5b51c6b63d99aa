import { allChecks, type Finding } from 'aisbf-check';
import { runChecksOnLab } from '../../api/diagnose/diagnose-lab.js';
import type { Lab } from '../../model/lab.js';

/**
 * Diagnoses a lab and returns the findings.
 *
 * @param checks the ids of the checks to run; by default all run
 * @param observeMs the minimum time for which nodes are observed; the default comes from the cluster file
 */
export async function findingsOf(lab: Lab, checks?: readonly string[], observeMs?: number): Promise<readonly Finding[]> {
  const selection = checks === undefined ? {} : { checks: allChecks.filter(({ id }) => checks.includes(id)) };
  const { document } = await runChecksOnLab(lab, { ...selection, observeMs });
  return document.findings;
}
