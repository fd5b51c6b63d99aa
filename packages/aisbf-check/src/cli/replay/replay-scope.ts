import { omit } from 'es-toolkit';
import { stageOf } from '../../checks/catalogue.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { caseId } from '../../model/case-id.js';
import type { RunStarted } from '../../record/events.js';
import { isFilteredOrShard } from '../../record/gaps.js';
import type { Assessment } from '../../report/assessment.js';
import { onlyCases } from '../../run/only-cases.js';
import type { FollowOptions, RunChecksOptions, Subject } from '../../run/run-checks.js';
import { casesOfFinding, testNameOf } from '../../run/tested-again.js';
import { specNameOfCachedAnswer } from '../../specs/cached-answer-case.js';
import { declaredSpecNameOf } from '../../specs/short-forms.js';
import { specOf } from '../../specs/spec-of.js';
import { readClusters } from '../cluster-run/against/read-clusters.js';
import type { ChosenFinding } from './chosen-findings.js';
import { nodeChangesBetween, successorsOf } from './successors.js';

/**
 * Selects the tests of the findings on all their targets. The other nodes are the controls: the diagnosis compares with them, and the guard
 * against cooldowns spares a failing provider only if it works elsewhere.
 * @param chosen is empty if the user has selected test cases
 */
export function checksToReplay(
  chosen: readonly ChosenFinding[],
  cases: readonly JudgedCase[],
  recorded: Assessment,
  { cluster, checks }: Subject,
): Pick<RunChecksOptions, 'checks' | 'quick' | 'skipped'> {
  const { view } = recorded;
  const { started } = view.record;
  const hasFindingWithoutTests = chosen.some((one) => one.cases.length === 0);
  if (hasFindingWithoutTests && !isFilteredOrShard(started)) return { checks, skipped: [], quick: started.quick };

  // A built-in check reads the responses of its other test cases, and the traffic of the user's tests.
  const isBuiltIn = ({ test }: JudgedCase): boolean => declaredSpecNameOf(started.cluster, test) === undefined;
  const byFinding = chosen.map(({ finding }) => casesOfFinding(finding, recorded));
  const needsWholeRun = byFinding.some((ofFinding) => ofFinding.every(isBuiltIn));
  const ofFindings = byFinding.flat();
  const wholeChecks = new Set(ofFindings.filter(isBuiltIn).map(({ test }) => test.check));
  const tests = new Set([...cases, ...ofFindings].flatMap(({ test }) => [testNameOf(view, test), specNameOfCachedAnswer(test)]));
  // A command after `--` always runs.
  const isOfCommand = ({ test }: JudgedCase): boolean => specOf(cluster, test)?.isCommand === true;
  // The diagnosis rules causes out with the first stage.
  const isControl = (judged: JudgedCase): boolean => chosen.length > 0 && isBuiltIn(judged) && stageOf(judged.test) === 'verify';
  const isOfFinding = ({ test }: JudgedCase): boolean => wholeChecks.has(test.check) || tests.has(testNameOf(view, test));
  const needed = view.cases.filter((judged) => needsWholeRun || isOfFinding(judged) || isControl(judged) || isOfCommand(judged));
  const nodes = nodeChangesBetween(started.cluster, cluster);
  // A removal is proven on all nodes, including the new ones.
  const onNewNodes = needed.flatMap(({ test }) => (test.node === undefined ? [] : nodes.added.map(({ id }) => ({ ...test, node: id }))));
  const neededIds = new Set([...needed.flatMap(({ test }) => successorsOf(test, nodes)), ...onNewNodes].map(caseId));
  // A short run can catch a fault that comes and goes, but cannot show its absence. `node-health` holds the observation period.
  const needsObservation = [...cases, ...ofFindings].some(({ test }) => stageOf(test) === 'watch');
  return { checks: checks.flatMap((check) => (needsObservation && check.id === 'node-health' ? check : onlyCases([check], neededIds))) };
}

/** The replay of a `gate --against` compares with the recorded reference, and avoids the addresses that led to it. */
export async function clusterToReplay(
  cluster: Cluster,
  { compared, cluster: recorded }: RunStarted,
  signal: AbortSignal,
): Promise<Pick<FollowOptions, 'cluster' | 'compared' | 'requiresSpends'>> {
  if (compared === undefined) return { cluster };
  const wasProbed = (name: string): boolean => recorded.neighbours.some((one) => one.name === name && one.probe !== undefined);
  const neighbours = cluster.neighbours.map((neighbour) => (wasProbed(neighbour.name) ? neighbour : omit(neighbour, ['probe'])));
  const candidate = { ...(recorded.entry === undefined ? omit(cluster, ['entry']) : cluster), neighbours };
  return readClusters({ candidate, reference: { cluster, source: compared.source, recorded: compared.reference }, notes: [] }, { signal });
}
