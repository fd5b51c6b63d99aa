import { intersection } from 'es-toolkit';
import type { Finding } from '../../model/finding.js';
import { identify, includesFinding, standsFor } from '../../model/fingerprint.js';
import type { Assessment } from '../../report/assessment.js';
import { areTestedAgain, passedTests, type TestsOnNodes, testsThatShow } from '../tested-again.js';
import { isSameFile } from './components.js';
import { hasLostAllWitnesses, lacksUser, withOtherWitnesses } from './departed-users.js';
import { withoutUnchangedValues } from './disputed-values.js';
import { membersLackingProof } from './member-proof.js';
import { NodeChanges } from './node-changes.js';
import { providersFailingAgain } from './provider-errors.js';
import {
  blamesComponent,
  coversWhatRemains,
  hasOpenTest,
  isGone,
  nameOfRemoved,
  remainingTests,
  suspectsThat,
  type TwoRuns,
} from './removal.js';
import { type FindingFacts, findingFactsOf, type RunFacts, runFactsOf } from './run-facts.js';

interface ShownFinding extends Pick<Finding, 'replaces'> {
  readonly fingerprint: string;
  /** The tests that a later run must pass to resolve the finding. */
  readonly tests: TestsOnNodes;
}

/** The facts are missing if an earlier version stored the run. Nodes are then matched by their ids, and nothing counts as removed. */
export interface EarlierFinding extends ShownFinding {
  readonly facts?: FindingFacts | undefined;
  readonly runFacts?: RunFacts | undefined;
}

export interface LaterRun {
  readonly findings: readonly ShownFinding[];
  /** It is undefined if an earlier version stored the run, which took a missing finding for a repair. */
  readonly passed: TestsOnNodes | undefined;
  readonly facts?: RunFacts | undefined;
  readonly isComplete: boolean;
  /** True if the user named the two runs. An id then means the same node even in another cluster file. */
  readonly isChosen?: boolean;
}

export type FindingState =
  /** `failedAgain` are the suspected providers that failed in the same way, although the run lacks the finding. */
  | { readonly state: 'ongoing' | 'fixed'; readonly failedAgain?: readonly string[] }
  /** `unready` are the nodes that left DNS. `unproven` are the failed members that gave no reply this time. */
  | { readonly state: 'untested'; readonly unready?: readonly string[]; readonly unproven?: readonly string[] }
  | { readonly state: 'removed'; readonly removed: readonly string[] };

function removedSuspects(tests: TestsOnNodes, facts: FindingFacts, { passed = [], isChosen }: LaterRun, runs: TwoRuns): readonly string[] {
  const { earlier, later } = runs;
  const gone = suspectsThat((suspect) => isGone(suspect, runs), facts);
  const isOtherCheckout = isChosen === true && earlier.file === later.file && earlier.nodes.some(({ id }) => runs.nodes.atSameAddress(id));
  const isSameCluster = (isOtherCheckout || isSameFile(earlier, later)) && intersection(earlier.addresses, later.addresses).length > 0;
  // The nodes' own listings show that a provider has left, so the user may verify that on another cluster.
  const needsNoFile = isChosen === true && gone.every(({ factor }) => factor === 'provider');
  const isProven =
    (isSameCluster || needsNoFile) &&
    coversWhatRemains(runs) &&
    !hasOpenTest(tests, runs) &&
    areTestedAgain(remainingTests(tests, facts, gone, runs), passed, (id) => [runs.nodes.atSameAddress(id)?.id]);
  return isProven ? gone.map((suspect) => nameOfRemoved(suspect, runs)) : [];
}

/** Decides what a later run shows about a finding. `replay`, `compare` and the history all ask here, so that they agree. */
export function findingStateIn(run: LaterRun, finding: EarlierFinding): FindingState {
  // A finding that has become a part of another is not repaired.
  if (run.findings.some((other) => standsFor(other, finding.fingerprint))) return { state: 'ongoing' };
  if (run.passed === undefined) return { state: 'fixed' };
  // After a partial repair, the same finding with fewer suspects takes over the tests that still fail.
  const narrower = run.findings.filter(({ fingerprint }) => includesFinding(finding.fingerprint, fingerprint));
  const takenOver = narrower.flatMap(({ tests }) => tests);
  const { fingerprint, tests, facts, runFacts: earlier } = finding;
  const later = run.facts;
  if (!(facts && earlier && later)) return { state: areTestedAgain(tests, [...run.passed, ...takenOver]) ? 'fixed' : 'untested' };

  const nodes = new NodeChanges(earlier.nodes, later.nodes);
  const unready = suspectsThat(({ factor, level }) => factor === 'node' && nodes.mayBeUnready(level), facts);
  if (unready.length > 0) return { state: 'untested', unready: unready.map(({ level }) => level) };
  const [sighting, runs] = [
    { fingerprint, facts },
    { earlier, later, nodes },
  ];
  const passed = withOtherWitnesses(withoutUnchangedValues(run.passed, facts.oddValues, later.majorityValues), sighting, runs);
  // A fault of the whole cluster does not leave with the users on whose requests it showed.
  const outlastsRemoval = !blamesComponent(facts) && hasLostAllWitnesses(sighting, runs);
  const removed = outlastsRemoval ? [] : removedSuspects(tests, facts, { ...run, passed }, runs);
  if (run.isComplete && removed.length > 0) return { state: 'removed', removed };
  if (lacksUser(sighting, runs)) return { state: 'untested' };

  // The tests of a finding can pass by chance, or on another member, while its provider still fails.
  const failedAgain = providersFailingAgain(facts.providerErrors ?? [], later.providerErrors ?? [], (id) => nodes.counterpart(id)?.id);
  if (failedAgain.length > 0 && narrower.length === 0) return { state: 'ongoing', failedAgain };
  const unproven = membersLackingProof(facts.failedMembers ?? [], later.unprovenMembers ?? []);
  if (unproven.length > 0) return { state: 'untested', unproven };

  const blamesNode = facts.suspects.some(({ factor }) => factor === 'node');
  const laterIdsOf = (id: string) => {
    // Two cluster files can share a history, and give their different nodes the same ids.
    if (!run.isChosen && !isSameFile(earlier, later)) return [nodes.atSameAddress(id)?.id];
    const same = nodes.counterpart(id);
    // Any new node can show the repair of another component.
    return same !== undefined || blamesNode ? [same?.id] : nodes.added.map((node) => node.id);
  };
  return { state: areTestedAgain(tests, [...passed, ...takenOver], laterIdsOf) ? 'fixed' : 'untested' };
}

const shownFinding = (finding: Finding, run: Assessment): ShownFinding => ({ ...identify(finding), tests: testsThatShow(finding, run) });

export const earlierFinding = (finding: Finding, run: Assessment): EarlierFinding => ({
  ...shownFinding(finding, run),
  facts: findingFactsOf(finding, run),
  runFacts: runFactsOf(run),
});

/** Describes a run that the user compares with an earlier one. */
export function chosenRun(run: Assessment, findings: readonly Finding[]): LaterRun & { readonly passed: TestsOnNodes } {
  const { ended } = run.view.record;
  return {
    findings: findings.map((finding) => shownFinding(finding, run)),
    passed: passedTests(run),
    facts: runFactsOf(run),
    isComplete: ended !== undefined && (ended.interrupted ?? ended.cutShort) === undefined,
    isChosen: true,
  };
}
