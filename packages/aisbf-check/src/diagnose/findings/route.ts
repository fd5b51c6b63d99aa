import { intersection, isSubset } from 'es-toolkit';
import { failedWith, isChat, isFailedCase, isOfCheck, isPassedCase, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { isUnknownRoute } from '../facts/case-kinds.js';
import { missingMemberOf } from '../facts/chat-members.js';
import { denialOfCase } from '../facts/denials.js';
import { declaredItems, itemName, kindsThatNoNodeHas, nodeListings } from '../facts/node-listings.js';
import { settingSuspect } from '../facts/suspects.js';
import { factIfDefined, joinDistinct, noFacts } from '../phrases/fact-text.js';
import { joinNamesShort } from '../phrases/suspect-names.js';
import type { FindingDefinition, Match } from './definition.js';
import { blockedCases } from './effects.js';

const modelNames = ({ view, failures }: Match): string | undefined =>
  joinDistinct(failures, ({ cell }) => view.ctx.cluster.routes.find(({ id }) => id === cell.route)?.model);

/** Returns the name of the item that the route calls, or else the route's id. Routes that call the same item share one finding. */
function calledItem({ cell }: JudgedCase, view: RunView): string | undefined {
  const declared = declaredItems(view).find(({ route }) => route === cell.route);
  return declared === undefined ? cell.route : itemName(declared.item);
}

const missingMembers = ({ view, failures }: Match): string =>
  joinNamesShort(unique(failures.flatMap((failure) => missingMemberOf(view, failure) ?? [])).map((name) => `"${name}"`));

function nodesListingRoute({ view, failures }: Match): readonly string[] {
  const items = declaredItems(view).filter(({ route }) => failures.some(({ cell }) => cell.route === route));
  return nodeListings(view).flatMap(({ node, ids }) => (items.some(({ item }) => ids?.[item.kind].includes(item.id)) ? node : []));
}

const factsOfListedRoute = (match: Match) => [
  factIfDefined`${modelNames(match)} itself is listed by ${joinNamesShort(nodesListingRoute(match)) || undefined}`,
];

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
    codes: ['route-unknown', 'provider-unknown'],
    where: (testCase) => isChat(testCase) && testCase.cell.entry === 'direct',
    splitBy: calledItem,
    when({ cases }) {
      const directChats = cases.filter((testCase) => isOfCheck(testCase, 'route-matrix') && testCase.cell.entry === 'direct');
      return !directChats.some(isPassedCase);
    },
    explains: (match) => [
      ...match.cases.filter(isChat).filter(isUnknownRoute),
      ...blockedCases(match).filter((testCase) => isOfCheck(testCase, 'route-matrix')),
    ],
    facts: noFacts,
  },
  values: { model: modelNames, missing: missingMembers },
  variants: {
    listed: {
      when: (match) => isSubset(nodesListingRoute(match), match.nodes),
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
        isSubset(nodesListingRoute(match), match.nodes) &&
        match.failures.every((chat) => denialOfCase(match.view, chat) === 'role-lacks-admin'),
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
  },
} as const satisfies FindingDefinition;

const FILE_BY_KIND = { provider: 'providers.json', rotation: 'rotations.json', autoselect: 'autoselect.json' } as const;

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

const needsEmptyKind = ({ cell }: JudgedCase, view: RunView): boolean => routesOfEmptyKinds(view).some(({ route }) => route === cell.route);

const emptyKinds = ({ view }: Match) => unique(routesOfEmptyKinds(view).flatMap(({ kinds }) => kinds));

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
    where: (testCase, view) => isFailedCase(testCase) && !failedWith(testCase, 'no-answer', 'refused') && needsEmptyKind(testCase, view),
    when(match) {
      const { view, cases } = match;
      // The finding `route-missing` is a better fit if only 1 rotation or autoselect is affected.
      const affectedItems = unique(routesOfEmptyKinds(view).map(({ item }) => itemName(item)));
      const someRouteWorks = cases.some((testCase) => isChat(testCase) && isPassedCase(testCase) && needsEmptyKind(testCase, view));
      return !someRouteWorks && (affectedItems.length > 1 || emptyKinds(match).includes('provider'));
    },
    suspects: (match) => emptyKinds(match).map((kind) => settingSuspect(FILE_BY_KIND[kind])),
    explains: (match) =>
      blockedCases(match).filter((testCase) => needsEmptyKind(testCase, match.view) || isOfCheck(testCase, 'shared-cache')),
    facts: (match) => [
      `GET / lists no ${emptyKinds(match).join(' and no ')} on any node`,
      factIfDefined`declared routes that fail as a result: ${joinDistinct(match.failures, ({ cell }) => cell.route)}`,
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
  firstCheck: 'Compare the received response with `expect` of {suspect} in the cluster file. Either may be wrong.',
  variants: {
    limit: {
      title: 'Route {suspect} exceeds its limit of {name}',
      fix: 'route-policy',
      firstCheck: 'Give {suspect} a model that stays within the limit, or raise its expect.{key} in the cluster file.',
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
