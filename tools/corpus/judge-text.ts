import type { Finding, Suspect } from 'aisbf-check';
import { allChecks, assessOnItsDay, type RunView } from 'aisbf-check/runs';
import { recordOf } from '../../packages/aisbf-check/src/record/reader.js';
import { brokenAdviceRules } from './advice-rules.js';
import { departures } from './departures.js';
import { errorsIn } from './errors-in.js';
import { brokenFindingRules } from './finding-rules.js';
import { brokenInvariants } from './invariants.js';
import { eventsIn } from './pack.js';
import { plantBlame } from './planted-blame.js';
import { quotedErrors } from './quoted-errors.js';
import { screenProblems } from './report-length.js';
import { snapshotOf } from './snapshot.js';
import type { InForce, Said } from './stored.js';
import { comparedRecord } from './unrelated-differences.js';
import { brokenVerdictRules } from './verdict-rules.js';
import { tryWaivers } from './waiver-rules.js';
import type { Wanted } from './wanted.js';

const formatSuspects = (suspects: readonly Suspect[]): string =>
  suspects
    .map(({ factor, level }) => `${factor} ${level}`)
    .toSorted()
    .join(' and ');

/** Formats a finding as one line, so that a git diff shows all of it. */
export function findingLine({ id, severity, layer, fix, culprits, rivals }: Finding): string {
  const suspects = [formatSuspects(culprits) || 'no suspect', ...rivals.map(formatSuspects).toSorted()].join(' or ');
  return [id, suspects, severity, `layer ${layer ?? 'unknown'}`, `fix ${fix ?? 'unknown'}`].join(', ');
}

function failuresIn({ cases }: RunView): string {
  const failing = cases.filter(({ result: { status, code } }) => status === 'fail' || (status === 'unknown' && code !== 'observer-failed'));
  return [...new Set(failing.map(({ test, result }) => `${test.check} ${result.code}`))].toSorted().join(', ');
}

/** Diagnoses a stored run record (NDJSON). Returns the findings, and their errors compared with the injected faults or with `wanted`. */
export function judgeText(text: string, faults: readonly InForce[], wanted?: Wanted): Said {
  const events = eventsIn(text);
  const assessment = assessOnItsDay(recordOf(events), allChecks);
  const { document, view, causes } = assessment;
  const { exitCode, findings } = document;
  const casesExplainedBy = (finding: Finding) => [...causes].flatMap(([id, explaining]) => (explaining.includes(finding) ? id : []));
  const waived = findings.length === 0 ? { claims: [], wrong: [] } : tryWaivers(view, findings);
  const planted = plantBlame(view, waived.claims);
  return {
    planted,
    quoted: quotedErrors(assessment),
    compared: comparedRecord(assessment, faults),
    says: [`exit code ${exitCode}`, ...findings.map(findingLine).toSorted()],
    wrong: [
      ...(wanted === undefined ? errorsIn(findings, faults) : departures(document, wanted)),
      ...brokenVerdictRules(assessment),
      ...brokenFindingRules(assessment),
      ...brokenAdviceRules(assessment),
      ...brokenInvariants(assessment),
      ...waived.wrong,
      ...screenProblems(assessment, faults.length),
      ...planted
        .filter(({ kind, isSameKind, isRejected }) => kind === 'node' && isSameKind && !isRejected)
        .map(({ finding }) => `${finding} passes the verifier with a healthy node as its suspect`),
    ],
    fails: faults.length === 1 && wanted === undefined ? failuresIn(view) : undefined,
    snapshot: findings.flatMap((finding) => snapshotOf(finding, casesExplainedBy(finding))),
  };
}
