import { memoize, uniqBy } from 'es-toolkit';
import { didNotPass, directCasesOn, failedWith, groupedBy, nodesOf, text, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { oncePer } from '../../model/once.js';
import { balancerSuspect, everything, mysqlSuspect, nodeSuspect } from '../facts/suspects.js';
import type { ComponentKind, Condition, Match, Text } from '../findings/definition.js';

const suspectAt = (factor: Suspect['factor'], level: string | undefined): Suspect | undefined =>
  level === undefined ? undefined : { factor, level };

/** The component of each kind that a test case involves. Any test case may involve a store. */
const COMPONENTS: Readonly<Record<ComponentKind, (testCase: JudgedCase) => Suspect | undefined>> = {
  node: ({ cell }) => (cell.entry === 'balancer' ? undefined : suspectAt('node', cell.node)),
  identity: ({ cell }) => suspectAt('identity', cell.identity),
  route: ({ cell }) => suspectAt('route', cell.route),
  environment: (testCase) => suspectAt('environment', text(testCase, 'environment') ?? testCase.cell.part),
  balancer: ({ cell }) => (cell.entry === 'balancer' ? balancerSuspect : undefined),
  upstream: ({ cell }) => (cell.entry === 'balancer' ? suspectAt('node', cell.node) : undefined),
  mysql: () => mysqlSuspect,
  redis: () => suspectAt('store', 'redis'),
  'node-or-store': ({ cell }) => (cell.node === undefined ? suspectAt('store', cell.part) : nodeSuspect(cell.node)),
  setting: (testCase) => suspectAt('setting', text(testCase, 'setting')),
  cluster: () => everything,
};

const casesThatDidNotPass = oncePer((view: RunView) => view.cells.filter(didNotPass));

const groupByComponent = (cases: readonly JudgedCase[], kind: ComponentKind) =>
  groupedBy(cases, (testCase) => COMPONENTS[kind](testCase)?.level);

const casesByComponent = oncePer((view: RunView) => memoize((kind: ComponentKind) => groupByComponent(view.cells, kind)));

function toMatch(view: RunView, { component, comparable }: Condition, failures: readonly JudgedCase[]): Match {
  const suspects = uniqBy(
    failures.flatMap((testCase) => COMPONENTS[component](testCase) ?? []),
    ({ level }) => level,
  );
  const nodes = unique(failures.flatMap(({ cell }) => cell.node ?? []));
  const isComparable = (node: string): boolean =>
    comparable === undefined || directCasesOn(view, node).some((testCase) => comparable(testCase, view));
  return {
    view,
    failures,
    cases: suspects.flatMap(({ level }) => casesByComponent(view)(component).get(level) ?? []),
    suspects,
    nodes,
    isOnEveryNode: nodes.length > 1 && nodesOf(view).every((node) => nodes.includes(node) || !isComparable(node)),
  };
}

function matchComponents(view: RunView, condition: Condition, title: Text, selected: readonly JudgedCase[]): readonly Match[] {
  const { component, when, onNodes, combine } = condition;
  const perComponent = [...groupByComponent(selected, component).values()]
    .map((failures) => toMatch(view, condition, failures))
    .filter((match) => when?.(match) ?? true);
  if (perComponent.length === 0) return [];
  const combined = toMatch(
    view,
    condition,
    perComponent.flatMap(({ failures }) => failures),
  );
  if (onNodes === (combined.isOnEveryNode ? 'some' : 'all')) return [];
  const forms = typeof title === 'string' ? undefined : title;
  if (combined.isOnEveryNode && component === 'node' && (forms?.all !== undefined || onNodes === 'all'))
    return [{ ...combined, suspects: [everything] }];
  return (combine ?? forms?.several !== undefined) ? [combined] : perComponent;
}

/** Finds where a condition is met. Several components, or all nodes, make one match if the title has a form for that. */
export function findMatches(view: RunView, condition: Condition, title: Text): readonly Match[] {
  const { codes, where, splitBy } = condition;
  const selected = casesThatDidNotPass(view).filter(
    (testCase) => (codes === undefined || failedWith(testCase, ...codes)) && (where?.(testCase, view) ?? true),
  );
  const groups = groupedBy(selected, (testCase) => JSON.stringify([splitBy?.(testCase, view)]));
  return [...groups.values()].flatMap((group) => matchComponents(view, condition, title, group));
}
