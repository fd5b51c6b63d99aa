import { casesWithIds, hasCode, isConclusive, type ResultCode, unique } from '../../judge/result-queries.js';
import type { JudgedCase, VantageView } from '../../judge/run-view.js';
import type { Finding, Suspect } from '../../model/finding.js';
import { makeClaim } from '../claims/make-claim.js';
import type { NamedFinding } from '../claims/named-finding.js';
import type { Claim } from '../rule.js';

// A run can be made from several machines, which are called vantage points. A claim is a finding that a rule proposes.

/** Rules report these findings when a component does not respond. From a single machine, a broken link looks the same. */
const UNREACHABLE_FINDINGS: readonly string[] = [
  'node-unreachable',
  'nothing-responds',
  'balancer-unreachable',
  'database-unreachable',
  'cache-unreachable',
];
const DROPPED_CONNECTION_FINDINGS: readonly string[] = ['node-drops-connections', 'every-node-drops-connections'];

const STORE_NAMES: Readonly<Record<string, string>> = { mysql: 'MySQL', redis: 'Redis' };

/** Returns the display name of the finding's component, or undefined if the finding is about every node. `culprits` are its suspects. */
function targetName({ culprits: [first] }: Pick<Finding, 'culprits'>): string | undefined {
  if (first === undefined || first.factor === 'everything') return undefined;
  if (first.factor === 'entry') return 'the balancer';
  return STORE_NAMES[first.level] ?? first.level;
}

/** Identifies a test case without its vantage point, so that the same test has the same key from every machine. */
export const keyAcrossVantages = ({ cell: { vantage, ...testCase } }: JudgedCase): string =>
  JSON.stringify(Object.entries(testCase).toSorted());

const NO_RESPONSE_CODES: readonly ResultCode[] = ['no-answer', 'store-unreachable', 'gateway-error'];

/** True if the test case got no response over the link that the claim is about. A request through the balancer uses a different link. */
function failedOnLinkOf(testCase: JudgedCase, { finding }: Claim): boolean {
  const blamesBalancer = finding.culprits.some(({ factor }) => factor === 'entry');
  const usedBalancer = testCase.cell.entry === 'balancer';
  return hasCode(testCase, 'no-answer', 'store-unreachable') && usedBalancer === blamesBalancer;
}

const gotResponse = (testCase: JudgedCase): boolean => isConclusive(testCase) && !hasCode(testCase, ...NO_RESPONSE_CODES);

/** Returns the vantage points from which at least one of these failed tests got a response. */
function vantagesWithResponse(failures: readonly JudgedCase[], otherVantages: readonly VantageView[]): readonly string[] {
  const failureKeys = new Set(failures.map(keyAcrossVantages));
  const isSameTestWithResponse = (testCase: JudgedCase): boolean => gotResponse(testCase) && failureKeys.has(keyAcrossVantages(testCase));
  return otherVantages.filter(({ cells }) => cells.some(isSameTestWithResponse)).map(({ vantage }) => vantage);
}

function brokenLinkFinding(claim: Claim, vantage: string): NamedFinding {
  const id = 'vantage-cannot-reach';
  const target = targetName(claim.finding);
  if (target === undefined) return { id, variant: 'nodes', values: { from: vantage } };
  return DROPPED_CONNECTION_FINDINGS.includes(claim.finding.id)
    ? { id, variant: 'drops', values: { from: vantage, target } }
    : { id, variant: undefined, values: { from: vantage, target } };
}

/**
 * Replaces a claim that a component is unreachable with one that blames the link, if another vantage point reaches the component.
 * Returns undefined for any other claim, and if no vantage point reaches the component.
 * @example `aisbf-2` refuses connections from `office`, and responds to the same tests from `home`.
 * The finding is "office cannot reach aisbf-2, which responds elsewhere".
 */
export function blameLinkIfReachable(claim: Claim, view: VantageView, otherVantages: readonly VantageView[]): Claim | undefined {
  const { id, culprits, facts, next } = claim.finding;
  const mayBeBrokenLink = UNREACHABLE_FINDINGS.includes(id) || DROPPED_CONNECTION_FINDINGS.includes(id);
  if (!mayBeBrokenLink) return undefined;
  const explained = casesWithIds(view, claim.explains);
  const failuresOnLink = explained.filter((testCase) => failedOnLinkOf(testCase, claim));
  const workingVantages = vantagesWithResponse(failuresOnLink, otherVantages);
  if (workingVantages.length === 0) return undefined;
  const suspects: readonly Suspect[] = [
    ...culprits.filter(({ factor }) => factor !== 'everything'),
    { factor: 'vantage', level: view.vantage },
  ];
  return makeClaim(claim.rule, {
    finding: brokenLinkFinding(claim, view.vantage),
    suspects,
    facts: [`the same test cases got responses from ${unique(workingVantages).join(', ')}`, ...facts],
    next,
    explains: explained,
  });
}
