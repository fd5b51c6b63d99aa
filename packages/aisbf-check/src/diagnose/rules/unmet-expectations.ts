import { uniq } from 'es-toolkit';
import { casesOfCheck, dataString, isFailedCase, isOfCheck, isPassedCase, mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { makeClaim } from '../claims/make-claim.js';
import { isBlockedByOtherFailure } from '../facts/consequences.js';
import { decisiveExchange } from '../facts/exchanges.js';
import { wrongMemberFacts, wrongMembersOf } from '../facts/tested-members.js';
import { repeatRequestCommand } from '../phrases/safe-commands.js';
import { joinNamesShort } from '../phrases/suspect-names.js';
import type { Claim, Rule } from '../rule.js';

const MAX_EXAMPLES = 2;

/** The result's field `unmet` names the key of `expect` that was not met, such as `content`. */
const isUnmet = (judged: JudgedCase): boolean => isFailedCase(judged) && dataString(judged, 'unmet') !== undefined;

/** True if the identity's chats miss the expectation on every node that gave a well-formed response. */
function failsOnEveryNode(casesOfIdentity: readonly JudgedCase[]): boolean {
  const direct = casesOfIdentity.filter(({ test }) => test.entry === 'direct');
  return direct.some(isUnmet) && !direct.some(isPassedCase);
}

function expectedAndReceived(cases: readonly JudgedCase[]): readonly string[] {
  return [...mapByKnownKey(cases, (judged) => dataString(judged, 'unmet'))].flatMap(([key, unmet]) => {
    const expected = String(unmet[0]?.result.data['expected']);
    const received = uniq(unmet.flatMap((judged) => dataString(judged, 'received') ?? []));
    const more = received.length > MAX_EXAMPLES ? ` and ${received.length - MAX_EXAMPLES} more` : '';
    const expectation = key === 'content' ? `content that matches ${expected}` : `${key} ${expected}`;
    return [`expected: ${expectation}`, `received: ${received.slice(0, MAX_EXAMPLES).join(', ')}${more}`];
  });
}

function claimsFor(view: RunView, route: string, cases: readonly JudgedCase[]): readonly Claim[] {
  const byIdentity = mapByKnownKey(cases, ({ test }) => test.identity);
  const affected = [...byIdentity.values()].filter(failsOnEveryNode).flat();
  const unmet = affected.filter(isUnmet);
  const [first] = unmet;
  if (first === undefined) return [];
  const identities = uniq(unmet.flatMap(({ test }) => test.identity ?? []));
  // The latency and cost checks of a route are skipped if its chat fails.
  const skippedLimits = view.cases.filter(
    (judged) =>
      judged.test.route === route &&
      !isOfCheck(judged, 'route-matrix') &&
      identities.includes(judged.test.identity ?? '') &&
      isBlockedByOtherFailure(judged),
  );
  const request = decisiveExchange(view, first)?.request;
  const key = uniq(unmet.flatMap((judged) => dataString(judged, 'unmet') ?? [])).join(' and ');
  const members = joinNamesShort(wrongMembersOf(unmet));
  const claim = makeClaim('unmet-expectations', {
    finding:
      members === ''
        ? { id: 'route-expectation-fails', variant: undefined, values: { key } }
        : { id: 'route-expectation-fails', variant: 'member', values: { key, members } },
    suspects: [{ factor: 'route', level: route }],
    facts: [
      ...wrongMemberFacts(unmet),
      ...expectedAndReceived(unmet),
      ...(identities.length < byIdentity.size ? [`it fails as ${identities.join(', ')}`] : []),
    ],
    next: request && repeatRequestCommand(view, request),
    explains: [...unmet, ...skippedLimits],
  });
  // An interrupted test case might have met the expectation. Listing it as evidence (`restsOn`) marks the finding as uncertain.
  const interruptedCases = affected.filter((judged) => dataString(judged, 'because') === 'interrupted');
  return [{ ...claim, restsOn: [...unmet, ...interruptedCases].map(({ id }) => id) }];
}

/** Well-formed responses that miss their `expect` on every node are no evidence against a component. */
export const unmetExpectations: Rule = {
  id: 'unmet-expectations',
  isExclusive: true,
  propose(view) {
    const cases = casesOfCheck(view, 'route-matrix');
    if (!cases.some(isUnmet)) return [];
    return [...mapByKnownKey(cases, ({ test }) => test.route)].flatMap(([route, casesOfRoute]) => claimsFor(view, route, casesOfRoute));
  },
};
