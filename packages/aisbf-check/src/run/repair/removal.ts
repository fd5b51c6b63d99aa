import { isSubset } from 'es-toolkit';
import type { Suspect } from '../../model/finding.js';
import { suspectsName } from '../../model/fingerprint.js';
import { controlName, type TestsOnNodes } from '../tested-again.js';
import type { NodeChanges } from './node-changes.js';
import { hasLeftItsRoutes } from './route-members.js';
import type { FindingFacts, RunFacts } from './run-facts.js';

/** The run that had a finding, and a later one. */
export interface TwoRuns {
  readonly earlier: RunFacts;
  readonly later: RunFacts;
  readonly nodes: NodeChanges;
}

export const blamesComponent = ({ suspects }: FindingFacts): boolean =>
  suspects.some(({ factor }) => factor !== 'spec' && factor !== 'everything');

/** A finding that blames no component stands for the nodes, or the identities, on which it showed. Then all of them must match. */
export function suspectsThat(matches: (suspect: Suspect) => boolean, finding: FindingFacts): readonly Suspect[] {
  const { suspects, nodes, identities } = finding;
  if (blamesComponent(finding)) return suspects.filter(matches);
  const kinds = [
    nodes.map((level): Suspect => ({ factor: 'node', level })),
    identities.map((level): Suspect => ({ factor: 'identity', level })),
  ];
  return kinds.filter((ofKind) => ofKind.every(matches)).flat();
}

/** A store or the balancer is never gone: the nodes use it whether it is declared or not. */
export function isGone({ factor, level }: Suspect, { earlier, later, nodes }: TwoRuns): boolean {
  if (factor === 'node') return nodes.isGone(level);
  if (factor === 'provider') return hasLeftItsRoutes(level, earlier.routes, later.routes);
  const identity = earlier.identities.find(({ id }) => factor === 'identity' && id === level);
  return identity !== undefined && !later.identities.some(({ id, account }) => id === identity.id || account === identity.account);
}

/** Whether the later run has not stopped testing a store, the balancer or a remaining node. */
export function coversWhatRemains({ earlier, later, nodes }: TwoRuns): boolean {
  const untestedBefore = earlier.untestedNodes.map((id) => nodes.atSameAddress(id)?.id);
  return isSubset(later.shared, earlier.shared) && isSubset(untestedBefore, later.untestedNodes);
}

/** With two faults, a test may go on failing because of the other one, whose own finding stays open. */
export function hasOpenTest(tests: TestsOnNodes, { earlier, later }: TwoRuns): boolean {
  const isKnown = (cause: string | undefined): boolean => cause !== undefined && earlier.openTests.some((test) => test.cause === cause);
  return later.openTests.some(({ spec, cause }) => !isKnown(cause) && tests.some((test) => test.spec === spec));
}

/** Returns what must pass without the removed suspects: each spec, each other suspect's tests, and a removed node's tests on another node. */
export function remainingTests(
  tests: TestsOnNodes,
  finding: FindingFacts,
  gone: readonly Suspect[],
  { later, nodes }: TwoRuns,
): TestsOnNodes {
  // Built-in tests go with their user or provider, and a single node cannot be compared.
  const mustPass = finding.suspects.filter((suspect) => !gone.includes(suspect) || (suspect.factor === 'node' && later.nodes.length > 1));
  const groups = mustPass.map((suspect) => suspectsName([suspect]));
  const obsolete = gone.filter(({ factor }) => factor === 'provider').map(({ level }) => controlName(level));
  const kept = tests.filter(({ spec, group }) => (group === undefined ? !obsolete.includes(spec) : groups.includes(group)));
  return [
    ...finding.specs.map((spec) => ({ spec, nodes: [] })),
    ...kept.map((test) => ({ ...test, nodes: test.nodes.filter((id) => !nodes.isGone(id)) })),
  ];
}

/** The id of a removed node may now be that of another one. */
export function nameOfRemoved(suspect: Suspect, { later }: TwoRuns): string {
  const isIdInUse = suspect.factor === 'node' && later.nodes.some(({ id }) => id === suspect.level);
  return isIdInUse ? `the former address of ${suspect.level}` : suspectsName([suspect]);
}
