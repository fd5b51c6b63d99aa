import { dataString, dataStrings, hasDataField, providersOf, servingNodeOf } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { FactorName, Suspect } from '../../model/finding.js';
import type { TestCase } from '../../model/test-case.js';

/** The factors whose failure rates are compared. This order breaks ties between suspects. */
export const countedFactors = ['node', 'identity', 'route', 'provider', 'entry', 'vantage'] as const satisfies readonly FactorName[];

/** Checks that compare environments, such as staging and production, put the environment's name in `cell.part`. These values are no such name. */
const PARTS_ABOUT_ALL_ENVIRONMENTS: readonly string[] = ['declared', 'strays'];
/** Every test case depends on these factors. */
const GLOBAL_FACTORS: readonly FactorName[] = ['store', 'setting', 'everything'];

const ANY_LEVEL = '*';

/** The steps of a spec may fail on another node than the one on which they began. */
function onlyFailingNode(testCase: JudgedCase): string | undefined {
  const [firstTarget, secondTarget] = dataStrings(testCase, 'failedOn');
  return secondTarget === undefined && firstTarget !== 'balancer' ? firstTarget : undefined;
}

/** There may be no level, or several if a chat can reach several providers. */
export function levelsOf(testCase: JudgedCase, factor: FactorName): readonly string[] {
  const toList = (level: string | undefined): readonly string[] => (level === undefined ? [] : [level]);
  switch (factor) {
    case 'node':
      if (hasDataField(testCase, 'faultyNodes')) return dataStrings(testCase, 'faultyNodes');
      return toList(dataString(testCase, 'faultyNode') ?? onlyFailingNode(testCase) ?? servingNodeOf(testCase));
    case 'identity':
      return toList(testCase.cell.identity);
    case 'route':
      return toList(testCase.cell.route);
    case 'entry':
      return toList(testCase.cell.entry);
    case 'vantage':
      return toList(testCase.cell.vantage);
    case 'spec':
      return toList(testCase.cell.part);
    case 'provider':
      return providersOf(testCase);
    case 'environment': {
      const { part } = testCase.cell;
      const isAboutAll = part !== undefined && PARTS_ABOUT_ALL_ENVIRONMENTS.includes(part);
      return toList(dataString(testCase, 'environment') ?? (isAboutAll ? undefined : part));
    }
    default:
      return [ANY_LEVEL];
  }
}

/** True if the test case matches the suspects in every factor. Example: it ran on a suspected node and called a suspected provider. */
export function involvesSuspects(testCase: JudgedCase, suspects: readonly Suspect[]): boolean {
  const factors = new Set(suspects.map((suspect) => suspect.factor));
  return [...factors].every((factor) => {
    if (GLOBAL_FACTORS.includes(factor)) return true;
    const suspectedLevels = suspects.filter((suspect) => suspect.factor === factor).map((suspect) => suspect.level);
    return levelsOf(testCase, factor).some((level) => suspectedLevels.includes(level));
  });
}

/** True if the test case has a level for each factor of the suspects. Without a node, for example, it says nothing about a suspected node. */
export const hasFactorsOf = (testCase: JudgedCase, suspects: readonly Suspect[]): boolean =>
  suspects.every(({ factor }) => GLOBAL_FACTORS.includes(factor) || levelsOf(testCase, factor).length > 0);

/** The identifying fields of a test case that may change when the level of a factor changes. */
const FIELDS_BY_FACTOR: Readonly<Partial<Record<FactorName, readonly (keyof TestCase)[]>>> = {
  node: ['node'],
  identity: ['identity'],
  route: ['route'],
  provider: ['route', 'identity'],
  entry: ['entry', 'node'],
  vantage: ['vantage'],
  environment: ['part'],
};

const nameFields = ['check', 'node', 'identity', 'route', 'entry', 'part', 'vantage'] as const satisfies readonly (keyof TestCase)[];
export type NameField = (typeof nameFields)[number];

/** Returns the identifying fields of a test case that do not depend on the suspects. Test cases that agree in these are comparable. */
export function fieldsIndependentOf(suspects: readonly Suspect[]): readonly NameField[] {
  const dropped = new Set(suspects.flatMap((suspect) => FIELDS_BY_FACTOR[suspect.factor] ?? []));
  return nameFields.filter((field) => !dropped.has(field));
}

export const caseKeyBy = (fields: readonly NameField[], testCase: TestCase): string =>
  JSON.stringify(fields.map((field) => testCase[field] ?? null));
