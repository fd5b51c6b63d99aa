import { partition } from 'es-toolkit';
import { dataFieldIs, dataString, failedWith, isChat, isOfCheck } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { factIf, factIfDefined, highestInSeconds, joinDistinct } from '../../describe/fact-text.js';
import { isUnknownRoute } from '../../facts/case-kinds.js';
import { isBlockedByOtherFailure } from '../../facts/consequences.js';
import { passesOnSomeNode } from '../../facts/node-comparisons.js';
import { isOnOtherDatabase, isOnTokenCheckingNode } from '../../facts/node-of-case.js';
import type { FindingDefinition, Match } from '../definition.js';
import { affectedBalancerChats, affectedBalancerReads } from '../effects.js';

// Defines the findings for nodes that serve outdated data after a change in the database.
// In `detect`, `codes` and `where` select the `failures`, which are grouped by `component`. `when` must hold for such a group (a `Match`).
// `explains` adds test cases that are only side effects. `facts` are lines of evidence; a line with a missing value is dropped.
// `comparable` says which nodes count when deciding whether every node is affected.

const isRevocation = (testCase: JudgedCase): boolean =>
  isOfCheck(testCase, 'revocation') && dataFieldIs(testCase, 'change', 'switched-off', 'deleted');

/** Returns a line of evidence that a node did not show a change to a token or a rotation (a group of providers) in time. */
const lateChange = (testCase: JudgedCase, subject: 'token' | 'rotation'): string | undefined =>
  factIfDefined`${testCase.cell.node} did not show within ${highestInSeconds(testCase, 'withinMs')} s that a ${subject} was ${dataString(testCase, 'change')?.replaceAll('-', ' ')}`;

function lateChangeFacts({ failures }: Match): readonly (string | undefined)[] {
  const [tokens, rotations] = partition(failures, (testCase) => isOfCheck(testCase, 'revocation'));
  const isNotStored = (testCase: JudgedCase): boolean => dataFieldIs(testCase, 'stored', false);
  return [
    ...tokens.map((testCase) => lateChange(testCase, 'token')),
    ...rotations.filter((testCase) => !isNotStored(testCase)).map((testCase) => lateChange(testCase, 'rotation')),
    ...failures
      .filter(isNotStored)
      .map(
        (testCase) =>
          factIfDefined`${testCase.cell.node} reported a rotation as ${dataString(testCase, 'change')}, and the declared database does not show it`,
      ),
  ];
}

const readsSharedDatabase = (testCase: JudgedCase, view: RunView): boolean =>
  isOnTokenCheckingNode(view, testCase) && !isOnOtherDatabase(view, testCase);

const isUnknownUserRoute = (testCase: JudgedCase): boolean =>
  isUnknownRoute(testCase) && dataString(testCase, 'kind')?.startsWith('user-') === true;

function showsStaleConfiguration(testCase: JudgedCase, view: RunView): boolean {
  if (isOfCheck(testCase, 'same-user-config')) return failedWith(testCase, 'not-as-declared', 'differs', 'differs-no-majority');
  // All nodes share one database. If one node knows a user's route and another does not, the latter has outdated configuration.
  return isUnknownUserRoute(testCase) && isChat(testCase) && passesOnSomeNode(view, testCase);
}

function effectsOfStaleConfiguration(match: Match): readonly JudgedCase[] {
  const { failures, cases, isOnEveryNode } = match;
  const identities = new Set(failures.map(({ cell }) => cell.identity));
  const ofSameUsers = cases.filter(({ cell }) => identities.has(cell.identity));
  return [
    ...(failures.some(isChat) ? ofSameUsers.filter((testCase) => isUnknownUserRoute(testCase) || isBlockedByOtherFailure(testCase)) : []),
    ...affectedBalancerChats(match, isUnknownUserRoute),
    ...(isOnEveryNode ? [] : affectedBalancerReads(match)),
  ];
}

export const nodeKeepsRevokedTokens = {
  id: 'node-keeps-revoked-tokens',
  title: {
    one: '{suspect} still accepts a token {seconds} s after it was revoked',
    all: 'Every node still accepts a token {seconds} s after it was revoked',
  },
  severity: 'critical',
  layer: 'auth',
  symptom: 'token-works-here-not-there',
  fix: 'infrastructure',
  firstCheck: {
    one: 'Look for a token cache on or in front of {suspect}: a proxy, or a local patch. Restart it; until then do not rely on revocation.',
    all: 'Look for a token cache on or in front of the nodes: a proxy, or a local patch. Restart it; until then do not rely on revocation.',
  },
  detect: {
    component: 'node',
    codes: ['change-not-seen'],
    where: (testCase, view) => isRevocation(testCase) && !isOnOtherDatabase(view, testCase),
    comparable: (testCase, view) => isOnTokenCheckingNode(view, testCase),
    facts: ({ failures }) => [
      ...failures.map((testCase) => lateChange(testCase, 'token')),
      'a new token was accepted in time, so it does read this database',
    ],
  },
  values: { seconds: ({ failures }) => highestInSeconds(failures, 'withinMs') },
} as const satisfies FindingDefinition;

export const nodeShowsChangesLate = {
  id: 'node-shows-changes-late',
  title: { one: '{suspect} does not show a database change within {seconds} s', all: 'No node shows a database change within {seconds} s' },
  severity: 'error',
  layer: 'node',
  symptom: 'change-not-visible',
  fix: 'infrastructure',
  firstCheck: {
    one: 'Compare the database host of {suspect} with the declared one: is it a replica, and how far does it lag? If only user configuration is late, restart the node: it caches what it once read.',
    all: 'Compare the database host of the nodes with the declared one: is it a replica, and how far does it lag? If only user configuration is late, restart the node: it caches what it once read.',
  },
  detect: {
    component: 'node',
    codes: ['change-not-seen'],
    where: (testCase, view) =>
      isOfCheck(testCase, 'config-convergence', 'revocation') && !isRevocation(testCase) && !isOnOtherDatabase(view, testCase),
    comparable: (testCase, view) => isOnTokenCheckingNode(view, testCase),
    facts: lateChangeFacts,
  },
  values: { seconds: ({ failures }) => highestInSeconds(failures, 'withinMs') },
} as const satisfies FindingDefinition;

export const nodeStaleUserConfig = {
  id: 'node-stale-user-config',
  title: {
    one: '{suspect} serves user configuration from before a database change',
    all: 'Every node serves user configuration from before a database change',
  },
  severity: 'error',
  layer: 'node',
  symptom: 'change-not-visible',
  fix: 'infrastructure',
  firstCheck: {
    one: "Restart {suspect}: a node reads a user's configuration once, at that user's first request.",
    all: "Restart the nodes, one after the other: each reads a user's configuration once, at that user's first request.",
  },
  detect: {
    component: 'node',
    where: showsStaleConfiguration,
    when: ({ view, cases }) => cases.some((testCase) => readsSharedDatabase(testCase, view)),
    comparable: readsSharedDatabase,
    explains: effectsOfStaleConfiguration,
    facts({ failures, nodes, isOnEveryNode }) {
      const [chats, listings] = partition(failures, isChat);
      return [
        factIfDefined`listings that differ from the database: ${joinDistinct(listings, ({ cell }) => cell.part)}`,
        factIfDefined`user routes that only this node does not know: ${joinDistinct(chats, ({ cell }) => cell.route)}`,
        factIf(isOnEveryNode, `all ${nodes.length} nodes agree, so comparing them reveals nothing`),
      ];
    },
  },
} as const satisfies FindingDefinition;
