import { failedWith, failsWith, hasRefusal, isOfCheck, wasRejectedAs } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { hasAcceptedIdentity, isFailedOrBlocked, isTokenProbe, isUnknownRoute, isUserCase } from '../../facts/case-kinds.js';
import { isBlockedByOtherFailure } from '../../facts/consequences.js';
import { isOnNodeWithoutAuth, isOnTokenCheckingNode } from '../../facts/node-of-case.js';
import { settingSuspect } from '../../facts/suspects.js';
import { factIfDefined, joinDistinct, noFacts } from '../../phrases/fact-text.js';
import type { Explanation, FindingDefinition } from '../definition.js';
import { affectedBalancerChats, affectedBalancerReads, failuresOfNodes } from '../effects.js';
import { areAllAmongFailures } from '../match-queries.js';

const callerNames = (cases: readonly JudgedCase[]): string | undefined =>
  joinDistinct(cases, ({ test }) =>
    test.part?.startsWith('no-token') === true ? 'a caller without a token' : 'a caller with an invalid token',
  );

const acceptsCallerWithoutValidToken = (judged: JudgedCase, view: RunView): boolean =>
  failedWith(judged, 'let-in') && judged.test.identity === undefined && isOnNodeWithoutAuth(view, judged);

const authenticationOff: Explanation = {
  explains(match) {
    const followsFromDisabledAuth = failsWith(
      'refused',
      'let-in',
      'unexpected-status',
      'garbage',
      'row-not-seen',
      'token-unknown',
      'usage-not-written',
    );
    // A node without authentication knows no user, and so none of the users' routes.
    const isUnknownUserRoute = (judged: JudgedCase): boolean => isUnknownRoute(judged) && isUserCase(match.view, judged);
    return [
      ...failuresOfNodes(match).filter((judged) => followsFromDisabledAuth(judged) || isBlockedByOtherFailure(judged)),
      ...match.cases.filter(isUnknownUserRoute),
      ...affectedBalancerChats(match, (chat) => isUnknownUserRoute(chat) || failedWith(chat, 'refused')),
      ...affectedBalancerReads(match),
    ];
  },
  facts: ({ failures }) => [factIfDefined`accepted: ${callerNames(failures)}`],
};

const isMissingToken = (judged: JudgedCase): boolean => wasRejectedAs(judged, 'missing-authorization');

export const authenticationDisabled = {
  id: 'authentication-disabled',
  title: 'Authentication is disabled on every node',
  severity: 'critical',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: 'infrastructure',
  firstCheck:
    'Set auth.enabled to true in aisbf.json on every node and restart it; until then keep it off the network. If it is off on purpose, set authentication: false in the cluster file.',
  detect: {
    component: 'node',
    codes: ['let-in'],
    where: acceptsCallerWithoutValidToken,
    onNodes: 'all',
    suspects: () => [settingSuspect('auth.enabled')],
    attribution: 'everything',
    ...authenticationOff,
  },
} as const satisfies FindingDefinition;

export const nodeAuthenticationDisabled = {
  id: 'node-authentication-disabled',
  title: 'Authentication is disabled on {suspect}',
  severity: 'critical',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: 'infrastructure',
  firstCheck: 'Set auth.enabled to true in aisbf.json on {suspect} and restart it; until then keep it off the network.',
  detect: {
    component: 'node',
    where: (judged, view) =>
      acceptsCallerWithoutValidToken(judged, view) ||
      (isTokenProbe(judged) && hasRefusal(judged, 'authentication-off') && isOnNodeWithoutAuth(view, judged)),
    onNodes: 'some',
    ...authenticationOff,
  },
} as const satisfies FindingDefinition;

export const nodeAuthenticationEnabled = {
  id: 'node-authentication-enabled',
  title: {
    one: '{suspect} requires a token despite authentication: false',
    several: '{suspects} require a token despite authentication: false',
    all: 'Every node requires a token despite authentication: false',
  },
  severity: 'error',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: 'infrastructure',
  firstCheck: "Compare auth.enabled in the node's aisbf.json with authentication: false in the cluster file.",
  outranks: ['node-lacks-global-token', 'token-unknown-everywhere', 'node-unhealthy'],
  detect: {
    component: 'node',
    codes: ['token-required'],
    explains: (match) => [
      ...failuresOfNodes(match).filter((judged) => failedWith(judged, 'refused') || isBlockedByOtherFailure(judged)),
      ...affectedBalancerChats(match, failsWith('refused')),
      ...affectedBalancerReads(match),
    ],
    facts: ({ failures }) => [factIfDefined`rejected: ${callerNames(failures)}`],
  },
} as const satisfies FindingDefinition;

export const nodeAcceptsForbiddenCallers = {
  id: 'node-accepts-forbidden-callers',
  title: { one: '{suspect} accepts callers that it should reject', all: 'Every node accepts callers that it should reject' },
  severity: 'critical',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: 'infrastructure',
  firstCheck: {
    one: 'Look for a proxy in front of {suspect} or a changed middleware; until then keep it off the network.',
    all: 'Look for a proxy in front of the nodes or a changed middleware; until then keep it off the network.',
  },
  detect: {
    component: 'node',
    codes: ['let-in'],
    where: (judged, view) => isOfCheck(judged, 'auth-matrix') && hasAcceptedIdentity(view, judged) && !isOnNodeWithoutAuth(view, judged),
    comparable: (judged, view) => isOnTokenCheckingNode(view, judged),
    facts: ({ failures }) => failures.map(({ test: { identity, part } }) => factIfDefined`${identity} is accepted at ${part}`),
  },
} as const satisfies FindingDefinition;

export const nodeProxyDropsAuthorization = {
  id: 'node-proxy-drops-authorization',
  title: 'Requests to {suspect} lose their Authorization header',
  severity: 'error',
  layer: 'node',
  symptom: 'token-works-here-not-there',
  fix: 'infrastructure',
  firstCheck:
    'Look for a rule that removes or replaces the Authorization header in the proxy in front of {suspect} (sidecar, web server on its machine).',
  detect: {
    component: 'node',
    where: isMissingToken,
    when(match) {
      const probes = match.cases.filter(isTokenProbe);
      const tokensArriveElsewhere = match.view.cases.some((judged) => isTokenProbe(judged) && !hasRefusal(judged, 'missing-authorization'));
      return probes.length > 0 && areAllAmongFailures(match, probes) && tokensArriveElsewhere;
    },
    explains: (match) => [
      ...match.cases.filter(isFailedOrBlocked),
      ...affectedBalancerChats(match, isMissingToken),
      ...affectedBalancerReads(match),
    ],
    facts: noFacts,
    comparedWith: 'same-checks',
  },
} as const satisfies FindingDefinition;
