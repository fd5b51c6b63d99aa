import { dataString, dataStrings, hasDataField, providersOf, servingNodeOf } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { FactorName, Suspect } from '../../model/finding.js';
import type { TestCase } from '../../model/test-case.js';

// The terms come from the design of experiments. A factor is something that varies between test cases, such as the node. A level is one
// of its values, such as `aisbf-3`. `judged.test` holds the fields that identify a test case.

/**
 * The factors whose failure rates are compared. This order breaks ties between suspects.
 * `identity` is the caller, `entry` is the way in (`direct` or `balancer`), and `vantage` is the machine that sent the requests.
 */
export const countedFactors = ['node', 'identity', 'route', 'provider', 'entry', 'vantage'] as const satisfies readonly FactorName[];

/** Every test case depends on the stores (MySQL and Redis), the settings and the whole cluster, so their only level is `ANY_LEVEL`. */
const GLOBAL_FACTORS: readonly FactorName[] = ['store', 'setting', 'everything'];

const ANY_LEVEL = '*';

const toList = (level: string | undefined): readonly string[] => (level === undefined ? [] : [level]);

/**
 * Returns the levels of a factor that a test case involves. There may be none, or several.
 *
 * @example
 * A chat on aisbf-3 over a rotation of alpha and beta has `['aisbf-3']` for the factor `node`, and `['alpha', 'beta']` for `provider`.
 */
export function levelsOf(judged: JudgedCase, factor: FactorName): readonly string[] {
  switch (factor) {
    case 'node':
      return responsibleNodesOf(judged);
    case 'identity':
    case 'route':
    case 'entry':
    case 'vantage':
      return toList(judged.test[factor]);
    case 'spec':
      // `part` tells the test cases of one check apart, and here it holds the spec's name.
      return toList(judged.test.part);
    case 'provider':
      return providersOf(judged);
    case 'environment':
      return toList(environmentOf(judged));
    default:
      // Only the GLOBAL_FACTORS remain.
      return [ANY_LEVEL];
  }
}

/** A test case may run on one node and fail because of another, so a node that its result blames comes before the node that served it. */
function responsibleNodesOf(judged: JudgedCase): readonly string[] {
  // Some checks blame a list of nodes, and others a single one.
  if (hasDataField(judged, 'faultyNodes')) return dataStrings(judged, 'faultyNodes');
  const faultyNode = dataString(judged, 'faultyNode');
  if (faultyNode !== undefined) return [faultyNode];
  // A spec records where its step failed. That singles out a node only if the step failed on exactly one node.
  const failedOn = dataStrings(judged, 'failedOn');
  if (failedOn.length === 1 && failedOn[0] !== 'balancer') return failedOn;
  return toList(servingNodeOf(judged));
}

/** These test cases concern all environments at once: their declared Redis prefixes must not overlap, and no key may have another prefix. */
const PARTS_ABOUT_ALL_ENVIRONMENTS: readonly (string | undefined)[] = ['declared', 'strays'];

/** An environment is a cluster, such as staging, that shares a store with this one. A test case about one has its name in `part`. */
function environmentOf(judged: JudgedCase): string | undefined {
  const namedByResult = dataString(judged, 'environment');
  if (namedByResult !== undefined) return namedByResult;
  const { check, part } = judged.test;
  // Most parts of this check are about our own database.
  if (check === 'shared-database') return judged.factors.environment;
  return PARTS_ABOUT_ALL_ENVIRONMENTS.includes(part) ? undefined : part;
}

/**
 * True if the test case involves the suspects. Suspects of one factor are alternatives, and every factor must match.
 *
 * @example
 * The suspects are the nodes aisbf-2 and aisbf-3, and the provider beta. A chat with beta on aisbf-3 involves them. One with alpha does not.
 */
export function involvesSuspects(judged: JudgedCase, suspects: readonly Suspect[]): boolean {
  const factors = new Set(suspects.map((suspect) => suspect.factor));
  return [...factors].every((factor) => {
    if (GLOBAL_FACTORS.includes(factor)) return true;
    const levels = levelsOf(judged, factor);
    return suspects.some((suspect) => suspect.factor === factor && levels.includes(suspect.level));
  });
}

/** True if the test case has a level for each factor of the suspects. Without a node, for example, it says nothing about a suspected node. */
export const hasFactorsOf = (judged: JudgedCase, suspects: readonly Suspect[]): boolean =>
  suspects.every(({ factor }) => GLOBAL_FACTORS.includes(factor) || levelsOf(judged, factor).length > 0);

/** The fields that together identify a test case. */
const NAME_FIELDS = ['check', 'node', 'identity', 'route', 'entry', 'part', 'vantage'] as const satisfies readonly (keyof TestCase)[];
export type NameField = (typeof NAME_FIELDS)[number];

/** The fields that may change with the level of a factor. To reach another provider, for example, a chat needs another route or identity. */
const FIELDS_BY_FACTOR: Readonly<Partial<Record<FactorName, readonly NameField[]>>> = {
  node: ['node'],
  identity: ['identity'],
  route: ['route'],
  provider: ['route', 'identity'],
  entry: ['entry', 'node'], // A chat through the balancer names no node.
  vantage: ['vantage'],
  environment: ['part'],
};

/**
 * Returns the identifying fields that do not depend on the suspects. Test cases that agree in these fields are comparable.
 *
 * @example
 * For a suspected node, the result is every field but `node`. The same test case on two nodes then has the same {@link caseKeyBy}.
 */
export function fieldsIndependentOf(suspects: readonly Pick<Suspect, 'factor'>[]): readonly NameField[] {
  const dependentFields = new Set(suspects.flatMap((suspect) => FIELDS_BY_FACTOR[suspect.factor] ?? []));
  return NAME_FIELDS.filter((field) => !dependentFields.has(field));
}

export const caseKeyBy = (fields: readonly NameField[], test: TestCase): string =>
  JSON.stringify(fields.map((field) => test[field] ?? null));
