import { providersOf, servedNode, text, texts } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { FactorName, Suspect } from '../../model/finding.js';
import type { TestCase } from '../../model/test-case.js';

/** Factors that attribution counts over, in the order in which equals are named. */
export const countedFactors = ['node', 'identity', 'route', 'provider', 'entry', 'vantage'] as const satisfies readonly FactorName[];

const aboutAllEnvironments: readonly string[] = ['declared', 'strays'];
const withoutLevels: readonly FactorName[] = ['store', 'setting', 'everything'];

/** A later step of a spec may fail on another node than the one where its test began. */
function onlyFailingNode(testCase: JudgedCase): string | undefined {
  const [target, another] = texts(testCase, 'failedOn');
  return another === undefined && target !== 'balancer' ? target : undefined;
}

/** The levels of a factor that a test case has; several where a rotation may reach several providers, none where it has none. */
export function levelsOf(testCase: JudgedCase, factor: FactorName): readonly string[] {
  const one = (level: string | undefined): readonly string[] => (level === undefined ? [] : [level]);
  switch (factor) {
    case 'node':
      return one(text(testCase, 'faultyNode') ?? onlyFailingNode(testCase) ?? servedNode(testCase));
    case 'identity':
      return one(testCase.cell.identity);
    case 'route':
      return one(testCase.cell.route);
    case 'entry':
      return one(testCase.cell.entry);
    case 'vantage':
      return one(testCase.cell.vantage);
    case 'spec':
      return one(testCase.cell.part);
    case 'provider':
      return providersOf(testCase);
    case 'environment':
      return one(
        text(testCase, 'environment') ?? (aboutAllEnvironments.includes(testCase.cell.part ?? '') ? undefined : testCase.cell.part),
      );
    default:
      return ['*'];
  }
}

/** Whether all suspects take part in a test case; of several of one factor, any. Stores, settings and everything take part in all. */
export function takesPart(testCase: JudgedCase, suspects: readonly Suspect[]): boolean {
  const factors = new Set(suspects.map((suspect) => suspect.factor));
  return [...factors].every((factor) => {
    if (withoutLevels.includes(factor)) return true;
    const named = suspects.filter((suspect) => suspect.factor === factor).map((suspect) => suspect.level);
    return levelsOf(testCase, factor).some((level) => named.includes(level));
  });
}

/** Whether a test case has a level of each of the suspects' factors at all: only then can it be said to lie inside or outside. */
export const canTell = (testCase: JudgedCase, suspects: readonly Suspect[]): boolean =>
  suspects.every(({ factor }) => withoutLevels.includes(factor) || levelsOf(testCase, factor).length > 0);

const ownFields: Readonly<Partial<Record<FactorName, readonly (keyof TestCase)[]>>> = {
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

/** What is left of a test case's name when the suspects' own fields are taken out: test cases that agree in these can be compared. */
export function fieldsWithout(suspects: readonly Suspect[]): readonly NameField[] {
  const dropped = new Set(suspects.flatMap((suspect) => ownFields[suspect.factor] ?? []));
  return nameFields.filter((field) => !dropped.has(field));
}

/** A test case's name by some of its fields only. */
export const nameBy = (fields: readonly NameField[], testCase: TestCase): string =>
  JSON.stringify(fields.map((field) => testCase[field] ?? null));
