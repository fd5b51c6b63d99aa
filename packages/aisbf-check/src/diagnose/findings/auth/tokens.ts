import { failedWith, failsWith, wasRejectedAs } from '../../../judge/result-queries.js';
import type { JudgedCase } from '../../../judge/run-view.js';
import { hasAcceptedIdentity, isGlobalCase, isTokenProbe, isUnknownToken, isUserCase } from '../../facts/case-kinds.js';
import { casesWithoutPeerNodes, isBlockedByOtherFailure } from '../../facts/consequences.js';
import { passesOnSomeNode } from '../../facts/node-comparisons.js';
import { isOnNodeWithoutAuth } from '../../facts/node-of-case.js';
import { isUserTokenUnknown } from '../../facts/other-database.js';
import { countText, factIfDefined, identityNames, joinDistinct, listFromFailures, noFacts } from '../../phrases/fact-text.js';
import type { FindingDefinition, Match } from '../definition.js';
import { affectedBalancerChats, affectedBalancerReads, blockedCases } from '../effects.js';

const effectsOfDeactivation = ({ view, cases }: Match): readonly JudgedCase[] => [
  ...cases.filter((judged) => isUserTokenUnknown(view, judged)),
  ...view.cases.filter(
    (judged) => (failedWith(judged, 'login-failed') && !passesOnSomeNode(view, judged)) || isBlockedByOtherFailure(judged),
  ),
];

/** Returns the failures that follow when a token's database row, such as its owner or scope, differs from the declaration. */
const effectsOfDifferingRow = ({ cases }: Match): readonly JudgedCase[] =>
  cases.filter(failsWith('refused', 'let-in', 'route-unknown', 'provider-unknown', 'differs', 'not-as-declared'));

const isTakenForGlobal = (judged: JudgedCase): boolean => wasRejectedAs(judged, 'global-token-on-user-path');

export const nodeLacksGlobalToken = {
  id: 'node-lacks-global-token',
  title: '{suspect} rejects a global token that other nodes accept',
  severity: 'error',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: 'infrastructure',
  firstCheck:
    "Compare auth.tokens in {suspect}'s aisbf.json with another node's. A node reads that list when its process starts, so restart it even if the files are equal.",
  detect: {
    component: 'node',
    where: (judged, view) =>
      isUnknownToken(judged) && isTokenProbe(judged) && isGlobalCase(view, judged) && hasAcceptedIdentity(view, judged),
    explains: (match) => [
      ...match.cases.filter((judged) => isUnknownToken(judged) && !isUserCase(match.view, judged)),
      ...blockedCases(match),
      ...casesWithoutPeerNodes(match.view),
      ...affectedBalancerChats(match, (chat) => isUnknownToken(chat) && isGlobalCase(match.view, chat)),
      ...affectedBalancerReads(match),
    ],
    facts: noFacts,
  },
} as const satisfies FindingDefinition;

export const tokenUnknownEverywhere = {
  id: 'token-unknown-everywhere',
  title: { one: 'No node recognises the token of {quotedSuspects}', several: 'No node recognises the tokens of {quotedSuspects}' },
  severity: 'error',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: 'credentials',
  firstCheck:
    'Check whether the token of {suspect} was revoked or replaced, and whether its user is active. See user_api_tokens and users.is_active.',
  outranks: ['identity-differs-from-database'],
  values: { owner: listFromFailures('owner') },
  variants: {
    global: {
      title: {
        one: 'No node recognises the token of {quotedSuspects}',
        several: 'No node recognises the global tokens of {quotedSuspects}',
      },
      likely: [
        { cause: 'The nodes were deployed with other tokens, or a placeholder', check: 'check whether applications are rejected too' },
        { cause: "This run has an outdated token, or another environment's", check: 'check whether applications still work' },
      ],
      firstCheck: "Compare the token of {suspect} with auth.tokens in the nodes' aisbf.json. A node reads that list when it starts.",
    },
    'only-user': {
      likely: [
        { cause: 'The token was revoked or replaced', check: 'check whether the tokens of other users still work' },
        {
          cause: 'All nodes use another database, or fell back to SQLite',
          check: "try other users' tokens, and look for the database in a node's startup log",
        },
      ],
    },
    'every-user': {
      title: 'No node recognises any user token',
      layer: 'database',
      fix: 'infrastructure',
      firstCheck:
        'Look at user_api_tokens: did a migration, a restore or a clean-up change all rows? If applications still work, these tokens belong to another environment.',
    },
    deactivated: {
      title: 'The user account for {suspect} is deactivated in the database',
      firstCheck:
        'Find out who deactivated {owner}. Activate the user in the dashboard. If no application has that token, remove {suspect} from the cluster file.',
      detect: { component: 'identity', codes: ['user-deactivated'], explains: effectsOfDeactivation },
    },
    'all-deactivated': {
      title: 'Every declared user is deactivated in the database',
      layer: 'database',
      fix: 'infrastructure',
      firstCheck:
        'Run `SELECT is_active, COUNT(*) FROM users GROUP BY 1`: did a directory sync or an UPDATE without WHERE deactivate everybody?',
      detect: {
        component: 'mysql',
        codes: ['user-deactivated'],
        when: ({ view, cases }) => !cases.some((judged) => isUserCase(view, judged) && hasAcceptedIdentity(view, judged)),
        explains: effectsOfDeactivation,
        facts: ({ failures }) => [factIfDefined`users.is_active is 0 for ${joinDistinct(failures, 'owner')}`],
      },
    },
  },
} as const satisfies FindingDefinition;

export const identityDiffersFromDatabase = {
  id: 'identity-differs-from-database',
  title: '{quotedSuspects} has {property} {found} in the database but is declared as {declared}',
  severity: 'error',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: 'credentials',
  firstCheck:
    'Decide which is right for {suspect}: the {property} {found} in the database, or {declared} in the cluster file and the apps.',
  detect: {
    component: 'identity',
    codes: ['row-differs'],
    explains: (match) => [...effectsOfDifferingRow(match), ...blockedCases(match)],
    facts(match) {
      const { failures } = match;
      const identity = identityNames(failures);
      return [
        factIfDefined`MySQL holds the ${joinDistinct(failures, 'property')} ${joinDistinct(failures, 'found')} for ${identity}; the cluster file declares ${joinDistinct(failures, 'declared')}`,
        factIfDefined`${countText(effectsOfDifferingRow(match), 'test')} of ${identity} failed as a result`,
      ];
    },
  },
  values: { property: listFromFailures('property'), found: listFromFailures('found'), declared: listFromFailures('declared') },
} as const satisfies FindingDefinition;

export const tierBlocksUser = {
  id: 'tier-blocks-user',
  title: 'The account tier of {quotedSuspects} blocks every chat',
  severity: 'error',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: 'credentials',
  firstCheck: 'Check the tier of {suspect} (users.tier_id): chats work for users who have no tier.',
  detect: {
    component: 'identity',
    codes: ['tier-blocked'],
    explains: (match) => [...match.cases.filter(failsWith('internal-error', 'unexpected-status')), ...blockedCases(match)],
    facts: noFacts,
  },
} as const satisfies FindingDefinition;

export const tokenLacksScope = {
  id: 'token-lacks-scope',
  title: { one: 'The token of {quotedSuspects} lacks the API scope', several: 'The tokens of {quotedSuspects} lack the API scope' },
  severity: 'error',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: 'credentials',
  firstCheck: {
    one: 'Create a token with the scope `api` or `both` for {suspect} and replace the current one. The scope is in user_api_tokens.scope.',
    several:
      'Look at the column user_api_tokens.scope: did an upgrade or a script set it for many rows? Correct it, or create tokens with the scope `api` or `both` for {suspects}.',
  },
  outranks: ['identity-differs-from-database'],
  variants: {
    granted: {
      title: 'Nodes deny {quotedSuspects} the API scope, which MySQL grants',
      fix: null,
      firstCheck:
        "Compare `database` in the nodes' aisbf.json with mysql.url. The nodes may read another database, or a replica that lags.",
    },
  },
} as const satisfies FindingDefinition;

export const tokensExchanged = {
  id: 'tokens-exchanged',
  title: 'The tokens of {quotedSuspects} are swapped',
  severity: 'error',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: 'credentials',
  firstCheck: "Check the secrets that supply the tokens of {suspects} to the apps and the cluster file: each holds another user's token.",
} as const satisfies FindingDefinition;

export const usernameDiffers = {
  id: 'username-differs',
  title: 'The token of {quotedSuspects} does not belong to the user in the path',
  severity: 'error',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: 'credentials',
  firstCheck: 'Compare the username declared for {suspect} with the users table: spelling and case must match.',
  outranks: ['identity-differs-from-database'],
  variants: {
    'as-declared': {
      title: "The nodes reject the token of {quotedSuspects} on that user's own path",
      fix: null,
      likely: [
        {
          cause: 'A proxy rewrites the username in the path',
          check: "check whether a node's access log shows a different path from the one sent",
        },
        { cause: 'The nodes read a different database from the one in mysql.url', check: 'compare it with `database` in their aisbf.json' },
      ],
      firstCheck: "Send the request, and compare its path with the one in the node's access log. MySQL has the token as declared.",
    },
  },
} as const satisfies FindingDefinition;

export const wrongRoutePrefix = {
  id: 'wrong-route-prefix',
  title: 'The token of {quotedSuspects} is used on the wrong kind of path',
  severity: 'error',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: 'credentials',
  firstCheck:
    "Correct the kind of {suspect} in the cluster file: a global token goes to /api/v1, a user's to /api/u/USERNAME. A token is global if auth.tokens in aisbf.json lists it.",
  outranks: ['identity-differs-from-database', 'node-accepts-forbidden-callers'],
  variants: {
    'on-node': {
      title: {
        one: '{suspect} treats a user token as a global token',
        several: '{suspects} treat a user token as a global token',
      },
      fix: 'infrastructure',
      likely: [
        { cause: 'The token is also listed as a global token there', check: 'check whether it is in auth.tokens of that aisbf.json' },
        { cause: 'A proxy replaces it with a global token', check: "check whether the request succeeds at the node's own port" },
      ],
      firstCheck: "Compare auth.tokens in the aisbf.json of {suspects} with another node's. A node reads that list when it starts.",
      detect: {
        component: 'node',
        where: (judged, view) =>
          isTakenForGlobal(judged) && isTokenProbe(judged) && passesOnSomeNode(view, judged) && !isOnNodeWithoutAuth(view, judged),
        explains(match) {
          const identities = match.failures.map(({ test }) => test.identity);
          return [
            ...match.cases.filter(
              (judged) => isTakenForGlobal(judged) || (identities.includes(judged.test.identity) && failedWith(judged, 'let-in')),
            ),
            ...blockedCases(match),
            ...affectedBalancerChats(match, isTakenForGlobal),
          ];
        },
        facts: noFacts,
      },
    },
    'as-declared': {
      title: 'The nodes treat the user token of {quotedSuspects} as a global token',
      likely: [
        { cause: 'The token is also listed as a global token', check: "check whether it is in auth.tokens of the nodes' aisbf.json" },
        { cause: 'A proxy replaces it with a global token', check: "check whether the request succeeds at the node's own port" },
      ],
      firstCheck: "Look for the token of {suspect} in auth.tokens of the nodes' aisbf.json. MySQL has it as that user's token.",
    },
  },
} as const satisfies FindingDefinition;

export const routeNeedsAdmin = {
  id: 'route-needs-admin',
  title: '{quotedSuspects} cannot call {models} without the role admin',
  severity: 'error',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: 'credentials',
  firstCheck: 'Give {username} the role admin, or have the application call this route with a global token. The role is in users.role.',
} as const satisfies FindingDefinition;
