import { didNotPass, directCasesOn, groupedBy, nodesOf, text, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Suspect } from '../../model/finding.js';
import { oncePer } from '../../model/once.js';
import type { Condition, Text } from '../findings/catalogue-entry.js';
import { balancerSuspect, everything, nodeSuspect } from '../make-claim.js';
import { fieldNamed } from './fields.js';
import { holds, listOf, readPhrase, select } from './phrase.js';
import type { Match } from './scopes.js';

const suspect = (factor: Suspect['factor'], level: string | undefined): Suspect | undefined =>
  level === undefined ? undefined : { factor, level };

/** The component of each kind that a test case meets. Any may meet a store. */
const COMPONENTS: Readonly<Record<Condition['of'], (testCase: JudgedCase) => Suspect | undefined>> = {
  node: ({ cell }) => (cell.entry === 'balancer' ? undefined : suspect('node', cell.node)),
  identity: ({ cell }) => suspect('identity', cell.identity),
  route: ({ cell }) => suspect('route', cell.route),
  provider: ({ factors }) => suspect('provider', factors.provider),
  environment: (testCase) => suspect('environment', text(testCase, 'environment') ?? testCase.cell.part),
  balancer: ({ cell }) => (cell.entry === 'balancer' ? balancerSuspect : undefined),
  upstream: ({ cell }) => (cell.entry === 'balancer' ? suspect('node', cell.node) : undefined),
  mysql: () => suspect('store', 'mysql'),
  redis: () => suspect('store', 'redis'),
  'node-or-store': ({ cell }) => (cell.node === undefined ? suspect('store', cell.part) : nodeSuspect(cell.node)),
  setting: (testCase) => suspect('setting', text(testCase, 'setting')),
  cluster: () => everything,
};

export interface Located extends Match {
  readonly suspects: readonly Suspect[];
}

const oddCases = oncePer((view: RunView) => view.cells.filter(didNotPass));

const indexes = oncePer((_: RunView) => new Map<Condition['of'], ReadonlyMap<string, readonly JudgedCase[]>>());

function casesAt(view: RunView, kind: Condition['of'], level: string): readonly JudgedCase[] {
  const index = indexes(view).get(kind) ?? groupedBy(view.cells, (testCase) => COMPONENTS[kind](testCase)?.level);
  indexes(view).set(kind, index);
  return index.get(level) ?? [];
}

function located(view: RunView, { of, among }: Condition, failures: readonly JudgedCase[]): Located {
  const suspects = [...new Map(failures.flatMap((testCase) => COMPONENTS[of](testCase) ?? []).map((one) => [one.level, one])).values()];
  const nodes = unique(failures.flatMap(({ cell }) => cell.node ?? []));
  const counts = (node: string): boolean =>
    among === undefined || directCasesOn(view, node).some((testCase) => readPhrase(among).test(testCase, view));
  const isEverywhere = nodes.length > 1 && nodesOf(view).every((node) => nodes.includes(node) || !counts(node));
  return { view, failures, nodes, suspects, isEverywhere, there: suspects.flatMap(({ level }) => casesAt(view, of, level)) };
}

function isMet(match: Match, when: Condition): boolean {
  const failures = new Set(match.failures);
  return holds(match, when, 'component') && select(match, when.always, 'component').every((testCase) => failures.has(testCase));
}

/** Where a condition is met. Several components, or all nodes, are one match if the title has a form for that. */
export function matchesOf(view: RunView, when: Condition, title: Text): readonly Located[] {
  const tests = listOf(when.failure).map((phrase) => readPhrase(phrase).test);
  const failing = oddCases(view).filter((testCase) => tests.some((test) => test(testCase, view)));
  const fields = (when.by ?? []).map(fieldNamed);
  const { several, all } = typeof title === 'string' ? { several: undefined, all: undefined } : title;
  return [...groupedBy(failing, (testCase) => JSON.stringify(fields.map((field) => field(testCase, view)))).values()].flatMap((alike) => {
    const each = [...groupedBy(alike, (testCase) => COMPONENTS[when.of](testCase)?.level).values()]
      .map((failures) => located(view, when, failures))
      .filter((match) => isMet(match, when));
    if (each.length === 0) return [];
    const whole = located(
      view,
      when,
      each.flatMap(({ failures }) => failures),
    );
    if (when.on === (whole.isEverywhere ? 'some' : 'all')) return [];
    if (whole.isEverywhere && when.of === 'node' && (all !== undefined || when.on === 'all')) return [{ ...whole, suspects: [everything] }];
    return (when.together ?? several !== undefined) ? [whole] : each;
  });
}
