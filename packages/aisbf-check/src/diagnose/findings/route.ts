import { isChat, passed } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { counted, fact, listed } from '../describe/fact-text.js';
import { isOfCheck, isUnknownRoute } from '../facts/case-kinds.js';
import { declaredItems, itemName } from '../facts/node-listings.js';
import type { FindingDefinition, Match } from './definition.js';
import { blockedCases } from './effects.js';

const modelNames = ({ view, failures }: Match): string | undefined =>
  listed(failures, ({ cell }) => view.ctx.cluster.routes.find(({ id }) => id === cell.route)?.model);

/** Routes that call the same global provider, rotation or autoselect are missing for one reason. */
function calledItem({ cell }: JudgedCase, view: RunView): string | undefined {
  const declared = declaredItems(view).find(({ route }) => route === cell.route);
  return declared === undefined ? cell.route : itemName(declared.item);
}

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
    when: ({ cases }) =>
      !cases.some((testCase) => isOfCheck(testCase, 'route-matrix') && testCase.cell.entry === 'direct' && passed(testCase)),
    explains: (match) => [
      ...match.cases.filter(isChat).filter(isUnknownRoute),
      ...blockedCases(match).filter((testCase) => isOfCheck(testCase, 'route-matrix')),
    ],
    facts: (match) => [fact`${counted(match.nodes, 'node')} reported ${modelNames(match)} as unknown; none knows it`],
  },
  values: { model: modelNames },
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
  firstCheck: 'Compare the received response with the expect of {suspect} in the cluster file. Either may be wrong.',
  variants: {
    limit: {
      title: 'Route {suspect} exceeds its limit of {name}',
      fix: 'route-policy',
      firstCheck: 'Give {suspect} a model that keeps the limit, or raise its expect.{key} in the cluster file.',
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
