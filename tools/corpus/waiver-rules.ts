import type { Finding } from 'aisbf-check';
import { fingerprintOf, type RunView } from 'aisbf-check/runs';
import { isEqual, omit, uniqBy } from 'es-toolkit';
import { allChecks } from '../../packages/aisbf-check/src/checks/registry.js';
import type { Waiver } from '../../packages/aisbf-check/src/cluster-file/cluster.js';
import { originsOf } from '../../packages/aisbf-check/src/diagnose/describe/identities.js';
import { diagnoseFully } from '../../packages/aisbf-check/src/diagnose/diagnose.js';
import { explainedBy } from '../../packages/aisbf-check/src/diagnose/resolve/claim-helpers.js';
import { isFailedCase } from '../../packages/aisbf-check/src/judge/result-queries.js';
import { blocksRun } from '../../packages/aisbf-check/src/model/standing.js';
import { settle } from '../../packages/aisbf-check/src/verdict/settle.js';
import { withCluster } from '../../packages/aisbf-check/testing/stored/given-results.js';

const hasSuspect = ({ culprits }: Pick<Finding, 'culprits'>): boolean => culprits.length > 0;

const waiversOf = (findings: readonly Pick<Finding, 'id' | 'culprits'>[], expires = '2999-01-01'): readonly Waiver[] =>
  uniqBy(findings, fingerprintOf)
    .filter(hasSuspect)
    .map(({ id, culprits }) => ({
      finding: id,
      culprits: culprits.map(({ factor, level }) => `${factor}:${level}`),
      reason: 'known',
      expires,
    }));

function runWith(original: RunView, waivers: readonly Waiver[]) {
  const view = withCluster(original, { waivers });
  const diagnosis = diagnoseFully(view, new Date(view.record.started.at));
  return { ...diagnosis, ...settle({ ...diagnosis, view, checks: allChecks }) };
}

/** The report adds the specs, and a waiver may add a finding about itself. */
const contentOf = (findings: readonly Finding[]) =>
  findings
    .filter(({ id }) => !id.startsWith('waiver-'))
    .map((finding) => omit(finding, ['waived', 'specs', 'failedChecks']))
    .toSorted((a, b) => fingerprintOf(a).localeCompare(fingerprintOf(b)));

/**
 * Waives what a run reports, and then what those findings replaced, which is what earlier versions reported.
 * @returns the claims of the run, its exit code under waivers, and a line for each broken rule
 */
export function tryWaivers(view: RunView, findings: readonly Finding[]) {
  const waived = runWith(view, waiversOf(findings));
  const claims = waived.causes.flatMap(({ claim }) => claim ?? []);
  const origins = waived.findings.flatMap<Pick<Finding, 'id' | 'culprits'>>((finding) => {
    const claim = waived.causes.find((cause) => cause.finding === finding)?.claim;
    return claim === undefined ? finding : originsOf(claim).map((origin) => origin.finding);
  });
  const [earlier = waived, expired = waived] = findings.some(({ replaces }) => replaces !== undefined)
    ? [runWith(view, waiversOf(origins)), runWith(view, waiversOf(origins, '2020-01-01'))]
    : [];
  const listed = new Set(waived.causes.flatMap(({ cases }) => cases));
  const listedBefore = explainedBy(claims.flatMap(originsOf));
  // A waiver must name a suspect, and covers no failure that its finding did not have.
  const wasAllWaivable = origins.every(hasSuspect) && view.cases.filter(isFailedCase).every(({ id }) => listedBefore.has(id));
  const isBlockedByWaived = waived.tests.some(({ judged, standing }) => blocksRun(standing) && listed.has(judged.id));
  const breaches = {
    'a waiver changes a finding': [...new Set([waived, earlier, expired])].some(
      (run) => !isEqual(contentOf(run.findings), contentOf(findings)),
    ),
    'a waived finding blocks the run': findings.every(hasSuspect) && (waived.exitCode === 1 || isBlockedByWaived),
    'the waivers of the replaced findings give another exit code':
      wasAllWaivable && earlier.exitCode !== (findings.every(hasSuspect) ? waived.exitCode : 0),
  };
  return { claims, exitCode: waived.exitCode, wrong: Object.entries(breaches).flatMap(([breach, applies]) => (applies ? breach : [])) };
}
