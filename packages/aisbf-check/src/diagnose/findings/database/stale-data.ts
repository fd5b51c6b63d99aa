import { partition } from 'es-toolkit';
import { dataFieldIs, dataString, failedWith, isChat, isOfCheck } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { isUnknownRoute } from '../../facts/case-kinds.js';
import { isBlockedByOtherFailure } from '../../facts/consequences.js';
import { passesOnSomeNode } from '../../facts/node-comparisons.js';
import { isOnOtherDatabase, isOnTokenCheckingNode } from '../../facts/node-of-case.js';
import { factIfDefined, highestInSeconds, joinDistinct } from '../../phrases/fact-text.js';
import type { FindingDefinition, Match } from '../definition.js';
import { affectedBalancerChats, affectedBalancerReads } from '../effects.js';

const isAboutRevokedToken = (judged: JudgedCase): boolean =>
  isOfCheck(judged, 'revocation') && dataFieldIs(judged, 'change', 'switched-off', 'deleted');

function lateChangeFact(judged: JudgedCase, changedItem: 'token' | 'rotation'): string | undefined {
  const seconds = highestInSeconds(judged, 'withinMs');
  const change = dataString(judged, 'change')?.replaceAll('-', ' ');
  return factIfDefined`${judged.test.node} did not show within ${seconds} s that a ${changedItem} was ${change}`;
}

/** True if a node reported a change as made, but the change did not reach the database. */
const isNotStored = (judged: JudgedCase): boolean => dataFieldIs(judged, 'stored', false);

const unstoredChangeFact = (judged: JudgedCase): string | undefined =>
  factIfDefined`${judged.test.node} reported a rotation as ${dataString(judged, 'change')}, but the declared database does not show it`;

function lateChangeFacts({ failures }: Match): readonly (string | undefined)[] {
  const [tokenFailures, rotationFailures] = partition(failures, (judged) => isOfCheck(judged, 'revocation'));
  return [
    ...tokenFailures.map((judged) => lateChangeFact(judged, 'token')),
    ...rotationFailures.filter((judged) => !isNotStored(judged)).map((judged) => lateChangeFact(judged, 'rotation')),
    ...failures.filter(isNotStored).map(unstoredChangeFact),
  ];
}

const readsSharedDatabase = (judged: JudgedCase, view: RunView): boolean =>
  isOnTokenCheckingNode(view, judged) && !isOnOtherDatabase(view, judged);

const isUnknownUserRoute = (judged: JudgedCase): boolean =>
  isUnknownRoute(judged) && dataString(judged, 'kind')?.startsWith('user-') === true;

function showsStaleConfiguration(judged: JudgedCase, view: RunView): boolean {
  if (isOfCheck(judged, 'same-user-config')) return failedWith(judged, 'not-as-declared', 'differs', 'differs-no-majority');
  // All nodes share one database. If one node knows a user's route and another does not, the latter has outdated configuration.
  return isUnknownUserRoute(judged) && isChat(judged) && passesOnSomeNode(view, judged);
}

function effectsOfStaleConfiguration(match: Match): readonly JudgedCase[] {
  const { failures, cases, isOnEveryNode } = match;
  const identities = new Set(failures.map(({ test }) => test.identity));
  const casesOfAffectedUsers = cases.filter(({ test }) => identities.has(test.identity));
  return [
    ...(failures.some(isChat)
      ? casesOfAffectedUsers.filter((judged) => isUnknownUserRoute(judged) || isBlockedByOtherFailure(judged))
      : []),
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
    where: (judged, view) => isAboutRevokedToken(judged) && !isOnOtherDatabase(view, judged),
    comparable: (judged, view) => isOnTokenCheckingNode(view, judged),
    facts: ({ failures }) => [...failures.map((judged) => lateChangeFact(judged, 'token')), 'a new token was accepted in time'],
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
    one: 'Compare the database host of {suspect} with the declared one: is it a replica, and how far does it lag? If only user configuration is stale, restart the node, because it caches that after the first read.',
    all: 'Compare the database host of the nodes with the declared one: is it a replica, and how far does it lag? If only user configuration is stale, restart the node, because it caches that after the first read.',
  },
  detect: {
    component: 'node',
    codes: ['change-not-seen'],
    // The check `revocation` also tests that a new token is accepted in time. Revoked tokens have their own finding, above.
    where: (judged, view) =>
      isOfCheck(judged, 'config-convergence', 'revocation') && !isAboutRevokedToken(judged) && !isOnOtherDatabase(view, judged),
    comparable: (judged, view) => isOnTokenCheckingNode(view, judged),
    facts: lateChangeFacts,
  },
  values: { seconds: ({ failures }) => highestInSeconds(failures, 'withinMs') },
} as const satisfies FindingDefinition;

export const nodeStaleUserConfig = {
  id: 'node-stale-user-config',
  title: {
    one: '{suspect} serves user configuration from before a database change',
    several: '{suspects} serve outdated user configuration',
    all: 'Every node serves user configuration from before a database change',
  },
  severity: 'error',
  layer: 'node',
  symptom: 'change-not-visible',
  fix: 'infrastructure',
  firstCheck: {
    one: "Restart {suspect}: a node reads a user's configuration once, at that user's first request.",
    all: "Restart the nodes one at a time: each reads a user's configuration once, at that user's first request.",
  },
  detect: {
    component: 'node',
    where: showsStaleConfiguration,
    combine: false,
    when: ({ view, cases }) => cases.some((judged) => readsSharedDatabase(judged, view)),
    comparable: readsSharedDatabase,
    explains: effectsOfStaleConfiguration,
    facts({ failures }) {
      const [chats, listings] = partition(failures, isChat);
      return [
        factIfDefined`listings that differ from the database: ${joinDistinct(listings, ({ test }) => test.part)}`,
        factIfDefined`user routes missing on ${joinDistinct(chats, ({ test }) => test.node)}: ${joinDistinct(chats, ({ test }) => test.route)}`,
      ];
    },
  },
  variants: {
    'lacks-row': {
      title: 'MySQL has a user route that no node has loaded',
      firstCheck:
        'Restart the nodes one at a time: each keeps the configuration that it first read for a user. Then find out who changed the row without reloading the nodes.',
    },
    'other-database': {
      title: 'MySQL has a user route that no node has loaded',
      firstCheck: 'Make the nodes use the declared database first. Then restart them, so that they read the row.',
    },
  },
} as const satisfies FindingDefinition;
