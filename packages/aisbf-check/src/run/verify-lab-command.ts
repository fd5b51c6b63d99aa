import { omit, uniq } from 'es-toolkit';
import { needsCommand } from '../checks/spec-route-cases.js';
import { DEFAULT_CLUSTER_FILE } from '../cluster-file/find-cluster-file.js';
import { isOfCommand } from '../diagnose/facts/spec-cases.js';
import { observationsOf } from '../judge/observer/timing-failures.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { Effect } from '../model/effect.js';
import { imitatedFile } from '../model/lab-origin.js';
import { shellQuote } from '../model/shell-quote.js';
import { allowOption, permissionsOfRun, toolCommand } from '../model/tool-command.js';
import type { Assessment } from '../report/assessment.js';
import { allStepsOf } from '../specs/permissions.js';
import { declaredSpecNameOf } from '../specs/short-forms.js';
import { failsRun } from '../verdict/exit-code.js';
import { casesThatShow } from './tested-again.js';

/** A spec may have failed before its last step, and a check may pass on weaker evidence than that of its failure. */
function effectsNeededBy(judged: JudgedCase, { ctx, checks, responses }: RunView): readonly Effect[] {
  const name = declaredSpecNameOf(ctx.cluster, judged.test);
  const spec = ctx.cluster.specs?.find((declared) => declared.name === name);
  if (spec !== undefined) return allStepsOf(spec).map(({ effect }) => effect);
  const used = observationsOf(judged, responses).map(({ question }) => question.effect);
  const alternatives = checks?.find(({ id }) => id === judged.test.check)?.needs(ctx) ?? [];
  const isEnough = alternatives.some((effects) => effects.every((effect) => used.includes(effect)));
  return isEnough ? used : [...used, ...(alternatives[0] ?? [])];
}

/** Returns a gate on the real cluster with the tests that failed in its lab. `replay` would refuse the record of another cluster. */
function gateCommand(run: Assessment, file: string, isAnonymous: boolean): string {
  const { view, document } = run;
  const failing = document.findings.filter((finding) => failsRun(finding));
  const byFinding = (failing.length > 0 ? failing : document.findings).map((finding) => casesThatShow(finding, run));
  const specNameOf = ({ test }: JudgedCase): string | undefined => declaredSpecNameOf(view.ctx.cluster, test);
  const isOfSpec = (judged: JudgedCase): boolean => specNameOf(judged) !== undefined;
  const areSpecsEnough = byFinding.every((cases) => cases.length === 0 || (!isAnonymous && cases.some(isOfSpec)));
  const cases = areSpecsEnough ? byFinding.flat().filter(isOfSpec) : byFinding.flat();
  const target = file === DEFAULT_CLUSTER_FILE ? {} : { file };
  const { specs, identities } = view.ctx.cluster;
  if (cases.some((judged) => isOfCommand(judged) || needsCommand(view.ctx, judged.test)))
    return toolCommand({ ...target, specs, identities }, 'gate', ...allowOption(['spends']));
  const selection = areSpecsEnough
    ? uniq(cases.flatMap((judged) => specNameOf(judged) ?? [])).flatMap((name) => ['--spec', shellQuote(name)])
    : ['--check', shellQuote(uniq(cases.map(({ test }) => test.check)).join(','))];
  const needed = cases.flatMap((judged) => effectsNeededBy(judged, view));
  const allow = (['spends', 'mutates'] as const).filter((effect) => needed.includes(effect));
  return toolCommand(target, 'gate', ...selection, ...allowOption(allow));
}

/**
 * Returns the command that verifies the repair of a lab's findings, or undefined if the run was not in a lab.
 * With `isAnonymous` it selects checks, because the name of a spec may hold that of a user or a route.
 */
export function verifyCommandForLab(run: Assessment, recordPath: string, { isAnonymous = false } = {}): string | undefined {
  const { cluster } = run.view.ctx;
  const { lab } = cluster;
  if (lab === undefined) return undefined;
  const realFile = imitatedFile(lab);
  if (realFile !== undefined) return gateCommand(run, realFile, isAnonymous);
  // No real cluster has the tests of this lab. Its repair is to leave the faults out, and a new lab has other addresses.
  const repaired = { ...lab, options: omit(lab.options, ['fault']) };
  const otherCluster = lab.endsWithCommand === true ? ['--other-cluster'] : [];
  return toolCommand({ ...cluster, lab: repaired }, 'replay', shellQuote(recordPath), ...otherCluster, ...permissionsOfRun(cluster));
}
