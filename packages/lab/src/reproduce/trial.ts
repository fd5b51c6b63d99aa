import { type Assessment, allChecks, type Document, type Finding, fingerprintOf } from 'aisbf-check';
import { checksThatShow } from 'aisbf-check/runs';
import { isEqual, uniq } from 'es-toolkit';
import type { Lab } from '../lab.js';
import { omitUndefined } from '../omit-undefined.js';
import { runChecksOnLab } from '../score/diagnose-lab.js';
import { type CandidateFault, faultName } from './candidates.js';
import { findingsOf } from './findings-of.js';
import { compareFailures, type FailureSimilarity, failedOrInconclusiveCases } from './likeness.js';
import { isSpecCase, SPECS_CHECK } from './spec-failures.js';

/** One attempt to reproduce the record: the faults that were injected together, and the result. */
export interface ReproductionTrial {
  /** Each fault has the form `ID[:TARGET]`. The first trial has none: it runs the recorded routes and specs as they are. */
  readonly faults: readonly string[];
  readonly likeness: FailureSimilarity;
  /** Whether the specs fail as in the record, and the built-in checks have exactly its findings, with the same suspects. */
  readonly findsTheSame: boolean;
  /** The titles of the lab's findings. */
  readonly found: readonly string[];
  /** The lab's first finding, if it ran specs. Without the specs that passed, it may differ from the record's. */
  readonly finding?: Finding;
  /** The ids of a few checks that are known to produce the first finding on their own. */
  readonly checks?: readonly string[];
  /** The error, if the trial could not be completed. */
  readonly failed?: string;
}

/** Returns the errors that the user has not waived, or all findings if there are none. Warnings depend on the machine. */
export function mainFindings({ findings }: Document): readonly Finding[] {
  const errors = findings.filter(({ severity, waived }) => severity !== 'warning' && waived === null);
  return errors.length > 0 ? errors : findings;
}

export const comesFromSpecs = ({ checks, failedChecks = checks }: Finding): boolean => isEqual(failedChecks, [SPECS_CHECK]);

/** Returns the main findings that rest on more than failed specs: on a built-in check, or on a probe that kept a spec from being sent. */
export const findingsOfChecks = (document: Document): readonly Finding[] =>
  mainFindings(document).filter((finding) => !comesFromSpecs(finding) || finding.evidence.inside.failed === 0);

const firstFinding = (document: Document): Finding | undefined => findingsOfChecks(document)[0] ?? document.findings[0];

const signatureOf = (document: Document): string => findingsOfChecks(document).map(fingerprintOf).toSorted().join('\n');

/** Returns the fewest checks that produce the first finding. It reruns those checks, and returns undefined if the finding is then missing. */
async function neededChecks(lab: Lab, { view, document }: Assessment, observeMs?: number): Promise<readonly string[] | undefined> {
  const finding = firstFinding(document);
  const showing = finding && checksThatShow(view, finding);
  if (finding === undefined || showing === undefined) return undefined;
  const checks = lab.spec.specs === undefined ? showing : uniq([...showing, SPECS_CHECK]);
  const repeatedFindings = await findingsOf(lab, checks, observeMs);
  return repeatedFindings.some((repeated) => fingerprintOf(repeated) === fingerprintOf(finding)) ? checks : undefined;
}

/** Whether a trial must watch the nodes for a while. A `node-health` test that did not pass hints at a node that fails intermittently. */
const needsObservation = ({ view }: Assessment): boolean => failedOrInconclusiveCases(view).some(({ id }) => id.startsWith('node-health/'));

async function compareWithRecord(lab: Lab, recorded: Assessment): Promise<Omit<ReproductionTrial, 'faults'>> {
  const isOnlySpecs = mainFindings(recorded.document).every(comesFromSpecs);
  const signature = signatureOf(recorded.document);
  // `undefined` keeps the default observation time, and 0 skips the extra observation.
  const observeMs = needsObservation(recorded) ? undefined : 0;
  const run = await runChecksOnLab(lab, { observeMs, checks: isOnlySpecs ? allChecks.filter(({ id }) => id === SPECS_CHECK) : undefined });
  // A spec may need data that the lab lacks. If a check explains its failure, the same finding is proof enough.
  const explained = findingsOfChecks(recorded.document).flatMap(({ specs = [] }) => specs);
  const cells = recorded.view.cells.filter((testCase) => isSpecCase(testCase) && !explained.includes(testCase.cell.part ?? ''));
  const specLikeness = compareFailures({ ...recorded.view, cells }, run.view);
  const findsTheSame = specLikeness.share === 1 && (signature === '' || signature === signatureOf(run.document));
  const checks = isOnlySpecs ? [SPECS_CHECK] : findsTheSame ? await neededChecks(lab, run, observeMs) : undefined;
  const likeness = isOnlySpecs ? specLikeness : compareFailures(recorded.view, run.view);
  return {
    likeness: likeness.of === 0 && !findsTheSame ? { ...likeness, share: 0 } : likeness,
    findsTheSame,
    found: run.document.findings.map(({ title }) => title),
    ...omitUndefined({ checks, finding: lab.spec.specs && firstFinding(run.document) }),
  };
}

/** Injects the faults in order, diagnoses the lab, and reverts them. */
export async function runTrial(lab: Lab, candidates: readonly CandidateFault[], recorded: Assessment): Promise<ReproductionTrial> {
  const faults = candidates.map(faultName);
  const targetedFaults = candidates.map(({ fault, target }) => fault.on(lab, target));
  try {
    for (const fault of targetedFaults) await fault.inject();
    return { faults, ...(await compareWithRecord(lab, recorded)) };
  } catch (error) {
    const likeness = { same: 0, of: failedOrInconclusiveCases(recorded.view).length, more: 0, share: 0 };
    return { faults, likeness, findsTheSame: false, found: [], failed: error instanceof Error ? error.message : String(error) };
  } finally {
    // If a revert fails and leaves the lab unhealthy, the lab is replaced before the next trial.
    for (const fault of targetedFaults.toReversed()) await fault.revert().catch(() => undefined);
  }
}
