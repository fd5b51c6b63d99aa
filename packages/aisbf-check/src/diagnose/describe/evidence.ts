import { casesNamed, failed, groupedBy, isUser, judged } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Evidence, Suspect } from '../../model/finding.js';
import { oncePer } from '../../model/once.js';
import { fieldsWithout, hasFactorsOf, involvesSuspects, type NameField, nameBy } from '../facts/factors.js';
import type { Claim } from '../rule.js';
import { countedTests } from './counted-tests.js';
import { countsSentence, leadsWithCounts } from './counts-sentence.js';

const tally = (cases: readonly JudgedCase[]) => ({ failed: cases.filter(failed).length, of: cases.length });

/** Groups the evaluated test cases by some fields of their names. The groups are cached, because many findings use the same fields. */
const judgedBy = oncePer((view: RunView) => {
  const cases = view.cells.filter(judged);
  const cache = new Map<string, ReadonlyMap<string, readonly JudgedCase[]>>();
  return (fields: readonly NameField[]): ReadonlyMap<string, readonly JudgedCase[]> => {
    const known = cache.get(fields.join());
    if (known !== undefined) return known;
    const groups = groupedBy(cases, ({ cell }) => nameBy(fields, cell));
    cache.set(fields.join(), groups);
    return groups;
  };
});

/** Whether each control differs from some failure in the suspects alone. A global token and a user's token call different paths. */
function areEqualButForSuspects(
  view: RunView,
  failures: readonly JudgedCase[],
  controls: readonly JudgedCase[],
  suspects: readonly Suspect[],
): boolean {
  const fields = fieldsWithout(suspects);
  const requestOf = ({ cell }: JudgedCase): string => `${nameBy(fields, cell)} ${isUser(view, cell.identity)}`;
  const failedRequests = new Set(failures.map(requestOf));
  return controls.every((control) => failedRequests.has(requestOf(control)));
}

/**
 * Returns the evidence of a claim: its facts, and the failure counts with the suspects (`inside`) and without them (`outside`).
 * It counts the explained failures, and each evaluated test case that differs from one of them only in the suspected component.
 * For a claim that compares with `same-checks`, it counts all evaluated test cases of the same checks.
 */
export function evidenceOf(view: RunView, { explains, comparedWith, finding }: Claim): Evidence {
  const { culprits, facts } = finding;
  const fields = comparedWith === 'same-checks' ? (['check'] as const) : fieldsWithout(culprits);
  const failures = casesNamed(view, explains).filter(failed);
  const failuresOfSuspects = failures.filter((testCase) => involvesSuspects(testCase, culprits));
  // Failures elsewhere are only effects, for example on a node that reads what a faulty node wrote, so they are no evidence.
  const names = new Set((failuresOfSuspects.length > 0 ? failuresOfSuspects : failures).map(({ cell }) => nameBy(fields, cell)));
  const comparable = judgedBy(view)(fields);
  const population = [...names].flatMap((name) => comparable.get(name) ?? []).filter((testCase) => hasFactorsOf(testCase, culprits));
  const counted = population.filter((testCase) => involvesSuspects(testCase, culprits));
  const inside = tally(counted);
  const controls = population.filter((testCase) => !involvesSuspects(testCase, culprits));
  const outside = tally(controls);
  if (!leadsWithCounts({ inside, outside }, culprits)) return { inside, outside, facts };
  const differsOtherwise = !areEqualButForSuspects(view, counted.filter(failed), controls, culprits);
  const counts = countsSentence({ inside, outside }, culprits, { ...countedTests(view, counted, finding), differsOtherwise });
  return { inside, outside, facts: [counts, ...facts] };
}
