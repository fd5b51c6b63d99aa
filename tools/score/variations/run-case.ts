import type { RunChecksResult } from 'aisbf-check/runs';
import { runChecksOnLab } from '../../../packages/lab/src/api/diagnose/diagnose-lab.js';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { findFault } from '../../../packages/lab/src/faults/find-fault.js';
import { withFaults } from '../../../packages/lab/src/faults/with-faults.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import type { ReusableLab } from '../../../packages/lab/src/uses/reproduce/reusable-lab.js';
import { applyVariation } from '../../../packages/lab/src/variations/apply-variation.js';
import { findVariation } from '../../../packages/lab/src/variations/registry.js';
import { notRunVariationOutcome, scoreVariationDiagnosis, type VariationOutcome } from './outcome.js';
import type { VariationCase } from './plan.js';
import type { StoredCases } from './stored-cases.js';
import { watchRoutes } from './watch-routes.js';

const EXIT_INCONCLUSIVE = 2;

/** Whether the run was inconclusive because the machine was too busy. A user would repeat such a run. */
function wasTooBusy({ document, view: { cases } }: RunChecksResult): boolean {
  return document.exitCode === EXIT_INCONCLUSIVE && cases.some(({ result }) => result.data['because'] === 'busy');
}

const MAX_RUNS = 3;

async function retryWhileBusy(run: () => Promise<RunChecksResult>): Promise<RunChecksResult> {
  let result = await run();
  for (let runs = 1; runs < MAX_RUNS && wasTooBusy(result); runs += 1) result = await run();
  return result;
}

function targetedFaultOf(lab: Lab, { fault }: VariationCase) {
  if (fault === undefined) return undefined;
  return findFault(fault.id, lab.spec).fault.on(lab, fault.place);
}

function diagnose(lab: Lab, variationCase: VariationCase, storedCases: StoredCases | undefined): Promise<VariationOutcome> {
  const fault = targetedFaultOf(lab, variationCase);
  const runAndJudge = async (): Promise<VariationOutcome> => {
    const changedRoutes = fault === undefined ? await watchRoutes(lab) : undefined;
    const result = await retryWhileBusy(async () => runChecksOnLab(lab, { record: await storedCases?.begin(variationCase) }));
    const outcome = scoreVariationDiagnosis(variationCase, result.document, fault?.expected);
    const harm = (await changedRoutes?.()) ?? [];
    // A record does not show the harm, so the case stays unfinished, and a resumed score runs it again.
    if (harm.length > 0) return { ...outcome, result: 'harmed', said: [...harm, ...outcome.said] };
    await storedCases?.finish(variationCase, fault?.expected);
    return outcome;
  };
  // A variation can look like the fault, so `withFaults` must not verify that the fault is absent before and after.
  return withFaults(fault === undefined ? [] : [fault], runAndJudge, { provesAbsence: false });
}

/** If the lab fails, the result is `not-run`. */
export async function runCase(
  reusableLab: ReusableLab,
  variationCase: VariationCase,
  storedCases?: StoredCases,
): Promise<VariationOutcome> {
  const variation = findVariation(variationCase.variation);
  try {
    if (variation.ownLab !== undefined) {
      await using newLab = await startLab({ ...reusableLab.options, variation: { id: variation.id, seed: variationCase.seed } });
      return await diagnose(newLab, variationCase, storedCases);
    }
    const lab = await reusableLab.get();
    const revert = await applyVariation(lab, variation, variationCase.seed);
    const outcome = await diagnose(lab, variationCase, storedCases);
    await revert();
    if (outcome.result === 'harmed') await reusableLab.drop();
    return outcome;
  } catch (error) {
    await reusableLab.drop();
    return notRunVariationOutcome(variationCase, error);
  }
}
