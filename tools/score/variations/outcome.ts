import type { Document } from 'aisbf-check/runs';
import type { DrawnParameters } from '../../../packages/lab/src/faults/ranges.js';
import type { Expected } from '../../../packages/lab/src/model/lab.js';
import { drawVariationValues } from '../../../packages/lab/src/variations/apply-variation.js';
import { findVariation } from '../../../packages/lab/src/variations/registry.js';
import { judgeVariation, VARIATION_RESULTS, type VariationResult } from './judge-variation.js';
import { type VariationCase, variationCaseName } from './plan.js';

const EXIT_INCONCLUSIVE = 2;

export interface VariationOutcome extends VariationCase {
  readonly result: VariationResult;
  readonly drawn: DrawnParameters;
  /** The diagnosis's exit code and findings as text, or the error if there was no diagnosis. */
  readonly said: readonly string[];
}

export function scoreVariationDiagnosis(variationCase: VariationCase, document: Document, fault: Expected | undefined): VariationOutcome {
  const variation = findVariation(variationCase.variation);
  const summary = [
    `exit code ${document.exitCode}`,
    ...document.findings.map(({ severity, id, title }) => `${severity} ${id}: ${title}`),
    ...(document.exitCode === EXIT_INCONCLUSIVE ? document.inconclusive.map(({ check, reason }) => `${check}: ${reason}`) : []),
  ];
  return {
    ...variationCase,
    result: judgeVariation(document, variation, fault),
    drawn: drawVariationValues(variation, variationCase.seed),
    said: summary,
  };
}

export const notRunVariationOutcome = (variationCase: VariationCase, error: unknown): VariationOutcome => ({
  ...variationCase,
  result: 'not-run',
  drawn: {},
  said: [error instanceof Error ? error.message : String(error)],
});

export function outcomeText(outcome: VariationOutcome): string {
  const { result } = outcome;
  const values = Object.entries(outcome.drawn).map(([name, value]) => `${name} ${value}`);
  const caseName = variationCaseName(outcome);
  const name = values.length === 0 ? caseName : `${caseName} [${values.join(', ')}]`;
  return result === 'right' ? `✓ ${name}` : `✗ ${name} ${result}: ${outcome.said.join(' | ')}`;
}

const countResults = (outcomes: readonly VariationOutcome[]): Readonly<Record<string, number>> => ({
  cases: outcomes.length,
  ...Object.fromEntries(VARIATION_RESULTS.map((result) => [result, outcomes.filter((outcome) => outcome.result === result).length])),
});

export const variationTotals = (outcomes: readonly VariationOutcome[]) => ({
  alone: countResults(outcomes.filter(({ fault }) => fault === undefined)),
  pairs: countResults(outcomes.filter(({ fault }) => fault !== undefined)),
});

export function variationsText(outcomes: readonly VariationOutcome[]): string {
  const wrong = outcomes.filter(({ result }) => result !== 'right').map(outcomeText);
  const counts = Object.entries(variationTotals(outcomes))
    .filter(([, { cases }]) => cases !== 0)
    .map(([group, { cases, right, ...countByWrongResult }]) => {
      const wrongCounts = Object.entries(countByWrongResult).map(([result, count]) => `${result} ${count}`);
      return `${group}: ${right} of ${cases} right; ${wrongCounts.join(', ')}`;
    });
  return `${[...wrong, ...counts].join('\n')}\n`;
}
