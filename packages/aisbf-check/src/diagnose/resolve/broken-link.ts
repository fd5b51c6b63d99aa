import { uniq } from 'es-toolkit';
import { casesWithIds, hasCode, isConclusive } from '../../judge/result-queries.js';
import type { JudgedCase, VantageView } from '../../judge/run-view.js';
import { makeClaim } from '../claims/make-claim.js';
import type { NamedFinding } from '../claims/named-finding.js';
import type { Claim } from '../rule.js';

/** Rules report these findings when a component does not respond. From a single machine, a broken link looks the same. */
const UNREACHABLE_FINDINGS: readonly string[] = [
  'node-unreachable',
  'nothing-responds',
  'balancer-unreachable',
  'database-unreachable',
  'cache-unreachable',
];
/** A broken link also looks like these findings, but the resulting title says "drops connections" instead of "cannot reach". */
const DROPPED_CONNECTION_FINDINGS: readonly string[] = ['node-drops-connections', 'every-node-drops-connections'];

const STORE_NAMES: Readonly<Record<string, string>> = { mysql: 'MySQL', redis: 'Redis' };

/** Identifies a test case without its vantage point, so that the same test has the same key from every machine. */
export const keyAcrossVantages = ({ test: { vantage, ...test } }: JudgedCase): string => JSON.stringify(Object.entries(test).toSorted());

const gotNoResponse = (judged: JudgedCase): boolean => hasCode(judged, 'no-answer', 'store-unreachable');

/** True if the test case got no response over the link that the claim is about. The balancer (the `entry`) has a link of its own. */
function failedOnLinkOf(judged: JudgedCase, { finding }: Claim): boolean {
  const blamesBalancer = finding.culprits.some(({ factor }) => factor === 'entry');
  const usedBalancer = judged.test.entry === 'balancer';
  return gotNoResponse(judged) && usedBalancer === blamesBalancer;
}

function reachedComponent(judged: JudgedCase): boolean {
  // An error such as `502` is a response, but it comes from a gateway in front of the component.
  if (hasCode(judged, 'gateway-error')) return false;
  return isConclusive(judged) && !gotNoResponse(judged);
}

/** Returns the vantage points from which at least one of these failed tests got a response. */
function vantagesWithResponse(failures: readonly JudgedCase[], otherVantages: readonly VantageView[]): readonly string[] {
  const failureKeys = new Set(failures.map(keyAcrossVantages));
  const isSameTestWithResponse = (judged: JudgedCase): boolean => reachedComponent(judged) && failureKeys.has(keyAcrossVantages(judged));
  return otherVantages.filter(({ cases }) => cases.some(isSameTestWithResponse)).map(({ vantage }) => vantage);
}

/** Chooses the wording (`variant`). It names the claim's first suspect as the far end of the link, or else says "any node". */
function brokenLinkFinding({ finding }: Claim, vantage: string): NamedFinding {
  const id = 'vantage-cannot-reach';
  const [suspect] = finding.culprits;
  if (suspect === undefined || suspect.factor === 'everything') return { id, variant: 'nodes', values: { from: vantage } };
  const target = suspect.factor === 'entry' ? 'the balancer' : (STORE_NAMES[suspect.level] ?? suspect.level);
  return DROPPED_CONNECTION_FINDINGS.includes(finding.id)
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
  const failuresOnLink = explained.filter((judged) => failedOnLinkOf(judged, claim));
  const workingVantages = vantagesWithResponse(failuresOnLink, otherVantages);
  if (workingVantages.length === 0) return undefined;
  const farEnd = culprits.filter(({ factor }) => factor !== 'everything');
  return makeClaim(claim.rule, {
    finding: brokenLinkFinding(claim, view.vantage),
    suspects: [...farEnd, { factor: 'vantage', level: view.vantage }],
    facts: [`the same tests got responses from ${uniq(workingVantages).join(', ')}`, ...facts],
    next,
    explains: explained,
  });
}
