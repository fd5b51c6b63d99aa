import { intersection, isSubset, uniq } from 'es-toolkit';
import { probedNodes } from '../../engine/nodes.js';
import { failedWith, isChat, isFailedCase, isOfCheck, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { inventoryRowsOf } from '../../judge/sql-rows.js';
import type { Suspect } from '../../model/finding.js';
import { memoizePerObject } from '../../model/once.js';
import { isUnknownRoute } from '../facts/case-kinds.js';
import { missingMemberOf } from '../facts/chat-members.js';
import { denialOfCase, isRefusedAdmin, marketReferenceOf } from '../facts/denials.js';
import { type ConfigItem, declaredItems, FILE_BY_KIND, itemName, kindsThatNoNodeHas, nodeListings } from '../facts/node-listings.js';
import { settingSuspect } from '../facts/suspects.js';
import { grantedPermissionAdvice } from '../phrases/denial-advice.js';
import { factIfDefined, identityNames, joinDistinct, noFacts } from '../phrases/fact-text.js';
import { marketReferenceRemedy } from '../phrases/market-text.js';
import { joinNamesShort } from '../phrases/suspect-names.js';
import { CLUE_ADVICE } from './clue-advice.js';
import type { FindingDefinition, Match } from './definition.js';
import { blockedCases } from './effects.js';

const modelNames = ({ view, failures }: Match): string | undefined =>
  joinDistinct(failures, ({ test }) => view.ctx.cluster.routes.find(({ id }) => id === test.route)?.model);

/** Returns the name of the item that the route calls, or else the route's id. Routes that call the same item share one finding. */
function calledItem({ test }: JudgedCase, view: RunView): string | undefined {
  const declared = declaredItems(view).find(({ route }) => route === test.route);
  return declared === undefined ? test.route : itemName(declared.item);
}

const missingMembers = ({ view, failures }: Match): string =>
  joinNamesShort(uniq(failures.flatMap((failure) => missingMemberOf(view, failure) ?? [])).map((name) => `"${name}"`));

const calledItems = ({ view, failures }: Match): readonly ConfigItem[] =>
  declaredItems(view).flatMap(({ route, item }) => (failures.some(({ test }) => test.route === route) ? item : []));

function nodesListingRoute(match: Match): readonly string[] {
  const items = calledItems(match);
  return nodeListings(match.view).flatMap(({ node, ids }) => (items.some(({ kind, id }) => ids?.[kind].includes(id)) ? node : []));
}

/** Returns the users who have a provider, rotation or autoselect of their own with the id that the failed chats call as a shared one. */
function privateOwners(match: Match): readonly string[] {
  const rows = calledItems(match).flatMap(
    ({ kind, id }) => inventoryRowsOf(match.view, `user-${kind}s`)?.filter((row) => row[`${kind}_id`] === id) ?? [],
  );
  return uniq(rows.map((row) => String(row['username'])));
}

const factsOfListedRoute = (match: Match) => [
  factIfDefined`${modelNames(match)} itself is listed by ${joinNamesShort(nodesListingRoute(match)) || undefined}`,
];

const isListed = (match: Match): boolean => isSubset(nodesListingRoute(match), match.nodes);

const areMarketReferences = ({ view, failures }: Match): boolean => failures.every((chat) => marketReferenceOf(view, chat) !== undefined);

const areRefusedAdmins = (match: Match): boolean => isListed(match) && match.failures.every((chat) => isRefusedAdmin(match.view, chat));

const passedChats = ({ cases }: Match): readonly JudgedCase[] =>
  cases.filter((judged) => isOfCheck(judged, 'route-matrix') && judged.test.entry === 'direct' && isPassedCase(judged));

const callersOf = (cases: readonly JudgedCase[]): readonly string[] => uniq(cases.flatMap(({ test }) => test.identity ?? []));

/** If the route works for other callers, it is a suspect only together with those for whom it fails. */
const routesAndCallers = (match: Match): readonly Suspect[] =>
  passedChats(match).length === 0
    ? match.suspects
    : [...match.suspects, ...callersOf(match.failures).map((level): Suspect => ({ factor: 'identity', level }))];

export const routeMissing = {
  id: 'route-missing',
  title: { one: 'No node has the route {suspect} ({model})', several: 'No node has the routes {suspects}' },
  severity: 'error',
  layer: 'route',
  symptom: null,
  fix: 'route-policy',
  firstCheck: 'Check whether {model} was renamed or removed, then restore it on every node or change what the apps call.',
  detect: {
    component: 'route',
    // The rule `missing-role` has taken each `role-missing` that MySQL does not contradict.
    codes: ['route-unknown', 'provider-unknown', 'role-missing'],
    where: (judged) => isChat(judged) && judged.test.entry === 'direct',
    splitBy: calledItem,
    when(match) {
      const workingCallers = callersOf(passedChats(match));
      if (passedChats(match).length === 0) return true;
      const dependsOnCaller = areMarketReferences(match) || areRefusedAdmins(match);
      return dependsOnCaller && intersection(workingCallers, callersOf(match.failures)).length === 0;
    },
    suspects: routesAndCallers,
    explains: (match) => [
      ...match.cases.filter(isChat).filter((chat) => isUnknownRoute(chat) || failedWith(chat, 'role-missing')),
      ...blockedCases(match).filter((judged) => isOfCheck(judged, 'route-matrix')),
    ],
    facts: noFacts,
  },
  values: {
    model: modelNames,
    missing: missingMembers,
    owners: (match) => joinNamesShort(privateOwners(match)),
    asked: ({ nodes }) => joinNamesShort(nodes),
    adminAdvice: ({ failures }) => grantedPermissionAdvice(identityNames(failures), 'role admin'),
    remedy: ({ view, failures }) =>
      uniq(failures.flatMap((chat) => marketReferenceOf(view, chat) ?? []).map(marketReferenceRemedy)).join(' '),
  },
  variants: {
    'saved-as-own': {
      when: (match) => privateOwners(match).length > 0 && nodesListingRoute(match).length === 0,
      firstCheck:
        "MySQL holds {model} only as the own configuration of {owners}. The dashboard saves it there for every user, even an administrator. To share it, add it to AISBF's files on every node.",
    },
    listed: {
      when: isListed,
      title: {
        one: 'Route "{suspect}" is listed, but its chats get "not found"',
        several: 'Chats on the listed routes {suspects} get "not found"',
      },
      fix: null,
      likely: [
        { cause: 'The caller may not use the route', check: 'check whether the same chat succeeds with a global token' },
        { cause: 'The route refers to something that was renamed or removed', check: "check whether a node's log names it" },
      ],
      firstCheck: "Read a node's log for one chat with {model}. It says which name the node looked for.",
      facts: factsOfListedRoute,
    },
    // The cluster file declares the role admin, so the run did not suspect it.
    'role-lost': {
      when: (match) =>
        isListed(match) &&
        match.failures.every((chat) => denialOfCase(match.view, chat) === 'role-lacks-admin' && !isRefusedAdmin(match.view, chat)),
      title: {
        one: 'Route "{suspect}" needs the role admin, which its caller lacks',
        several: 'Routes {suspects} need the role admin, which is missing',
      },
      layer: 'auth',
      symptom: 'token-works-here-not-there',
      fix: 'credentials',
      firstCheck: 'Look at users.role of the caller. The cluster file declares admin, and the nodes treat it as an ordinary user.',
      facts: factsOfListedRoute,
    },
    'admin-refused': {
      when: areRefusedAdmins,
      title: 'Nodes refuse {model} to an administrator',
      layer: 'auth',
      symptom: 'token-works-here-not-there',
      fix: null,
      firstCheck: '{adminAdvice}',
    },
    'market-reference': {
      ...CLUE_ADVICE['market-reference'],
      when: areMarketReferences,
      title: "A user's path takes {model} for a market reference",
      facts: noFacts,
    },
    member: {
      when: (match) => missingMembers(match) !== '',
      title: {
        one: 'Route "{suspect}" refers to {missing}, which nodes do not find',
        several: 'Routes {suspects} refer to the unknown {missing}',
      },
      fix: 'route-policy',
      firstCheck:
        'Compare each name that {model} refers to in autoselect.json or rotations.json with the ids that the nodes list. Start with {missing}.',
      facts: factsOfListedRoute,
    },
    'some-nodes': {
      when: ({ view: { ctx } }) => probedNodes(ctx.cluster).some(({ id }) => ctx.testedNodes?.has(id) === false),
      title: { one: 'Route {suspect} is missing on {asked}', several: 'Routes {suspects} are missing on {asked}' },
      fix: null,
      firstCheck: 'Run the same tests on all nodes. This run tested only {asked}, so it cannot tell whether the others have {model}.',
    },
  },
} as const satisfies FindingDefinition;

/** The kinds of item that must exist for an item of each kind to work. */
const REQUIRED_KINDS = {
  provider: ['provider'],
  rotation: ['provider', 'rotation'],
  autoselect: ['provider', 'rotation', 'autoselect'],
} as const;

/** Returns the declared routes that need a kind of item which no node has, such as any rotation. `kinds` lists those empty kinds. */
const routesOfEmptyKinds = memoizePerObject((view: RunView) =>
  declaredItems(view)
    .map((declared) => ({ ...declared, kinds: intersection(REQUIRED_KINDS[declared.item.kind], kindsThatNoNodeHas(view)) }))
    .filter(({ kinds }) => kinds.length > 0),
);

const needsEmptyKind = ({ test }: JudgedCase, view: RunView): boolean => routesOfEmptyKinds(view).some(({ route }) => route === test.route);

const emptyKinds = ({ view }: Match) => uniq(routesOfEmptyKinds(view).flatMap(({ kinds }) => kinds));

export const configurationEmpty = {
  id: 'configuration-empty',
  title: 'No node has any {kinds}',
  severity: 'critical',
  layer: 'node',
  symptom: null,
  fix: 'infrastructure',
  likely: [
    { cause: 'The last deployment wrote an empty file', check: 'check whether it has no entries on the node' },
    {
      cause: 'The nodes read another folder, or cannot parse the file',
      check: 'check whether their startup log says so; look at mounts and at HOME',
    },
  ],
  firstCheck: "Look at {suspects} on a node's machine, and at the last deployment that wrote there.",
  outranks: ['route-missing', 'route-empty', 'rotation-names-unknown-provider', 'every-chat-fails', 'provider-down'],
  detect: {
    component: 'cluster',
    where: (judged, view) => isFailedCase(judged) && !failedWith(judged, 'no-answer', 'refused') && needsEmptyKind(judged, view),
    when(match) {
      const { view, cases } = match;
      // The finding `route-missing` is a better fit if only 1 rotation or autoselect is affected.
      const affectedItems = uniq(routesOfEmptyKinds(view).map(({ item }) => itemName(item)));
      const someRouteWorks = cases.some((judged) => isChat(judged) && isPassedCase(judged) && needsEmptyKind(judged, view));
      return !someRouteWorks && (affectedItems.length > 1 || emptyKinds(match).includes('provider'));
    },
    suspects: (match) => emptyKinds(match).map((kind) => settingSuspect(FILE_BY_KIND[kind])),
    explains: (match) => blockedCases(match).filter((judged) => needsEmptyKind(judged, match.view) || isOfCheck(judged, 'shared-cache')),
    facts: (match) => [
      `GET / lists no ${emptyKinds(match).join(' and no ')} on any node`,
      factIfDefined`declared routes that fail as a result: ${joinDistinct(match.failures, ({ test }) => test.route)}`,
    ],
  },
  values: { kinds: (match) => emptyKinds(match).join(' or ') },
} as const satisfies FindingDefinition;

export const routeEmpty = {
  id: 'route-empty',
  title: {
    one: 'Route {suspect} is empty: it has no member to serve a chat',
    several: 'Routes {suspects} are empty: they have no members',
  },
  severity: 'error',
  layer: 'route',
  symptom: null,
  fix: 'route-policy',
  firstCheck: 'Add members to the {item} ({file}) on every node. If no app calls it, remove the route from the cluster file.',
  outranks: ['route-missing', 'provider-down'],
} as const satisfies FindingDefinition;

export const routeExpectationFails = {
  id: 'route-expectation-fails',
  title: 'Route {suspect} does not return the expected {key}',
  severity: 'error',
  layer: 'route',
  symptom: null,
  fix: null,
  isStockAdvice: true,
  firstCheck:
    'Compare the received response with `expect` of {suspect} in the cluster file. Change `expect` only if your application accepts this response.',
  variants: {
    limit: {
      title: 'Route {suspect} exceeds its limit of {name}',
      fix: 'route-policy',
      firstCheck:
        'Give {suspect} a model that stays within the limit. Raise its expect.{key} in the cluster file only if your application accepts more.',
    },
    member: {
      title: 'Route {suspect} misses its {key} with {members}',
      fix: 'route-policy',
      firstCheck:
        'Replace {members} in the rotation, or lower the weight. If your application accepts such a reply, change `expect` of {suspect}.',
    },
  },
} as const satisfies FindingDefinition;

export const rotationNamesUnknownProvider = {
  id: 'rotation-names-unknown-provider',
  title: { one: 'Route {suspect} names a provider that no node has', several: 'Routes {suspects} name a provider that no node has' },
  severity: 'error',
  layer: 'route',
  symptom: null,
  fix: 'route-policy',
  firstCheck: 'Compare {providers} in rotations.json ({rotations}) with the ids in providers.json: a typo, or a removed provider?',
  outranks: ['route-missing', 'provider-down'],
} as const satisfies FindingDefinition;
