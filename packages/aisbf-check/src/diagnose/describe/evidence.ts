import { casesNamed, failed, groupedBy, isUser, judged } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Evidence, Suspect } from '../../model/finding.js';
import { oncePer } from '../../model/once.js';
import { canTell, fieldsWithout, type NameField, nameBy, takesPart } from '../facts/factors.js';
import type { Claim } from '../rule.js';
import { countedTests } from './counted-tests.js';
import { countsSentence, leadsWithCounts } from './counts-sentence.js';

const tally = (cases: readonly JudgedCase[]) => ({ failed: cases.filter(failed).length, of: cases.length });

/** Judged test cases by some fields of their names; findings of one kind compare by the same. */
const judgedBy = oncePer((view: RunView) => {
  const cases = view.cells.filter(judged);
  const made = new Map<string, ReadonlyMap<string, readonly JudgedCase[]>>();
  return (fields: readonly NameField[]): ReadonlyMap<string, readonly JudgedCase[]> => {
    const known = made.get(fields.join());
    if (known !== undefined) return known;
    const groups = groupedBy(cases, ({ cell }) => nameBy(fields, cell));
    made.set(fields.join(), groups);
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
 * Counts over test cases that can be compared: the explained failures, and every judged test case that differs from one of them in the suspects'
 * own factors only; of a claim that compares with `same-checks`, every judged test case of their checks. Inside are those that all suspects
 * take part in.
 */
export function evidenceOf(view: RunView, { explains, comparedWith, finding }: Claim): Evidence {
  const { culprits, facts } = finding;
  const fields = comparedWith === 'same-checks' ? (['check'] as const) : fieldsWithout(culprits);
  const red = casesNamed(view, explains).filter(failed);
  const own = red.filter((testCase) => takesPart(testCase, culprits));
  // What fails elsewhere as a consequence, e.g. a node that reads what a sick one wrote, is no evidence.
  const names = new Set((own.length > 0 ? own : red).map(({ cell }) => nameBy(fields, cell)));
  const comparable = judgedBy(view)(fields);
  const population = [...names].flatMap((name) => comparable.get(name) ?? []).filter((testCase) => canTell(testCase, culprits));
  const counted = population.filter((testCase) => takesPart(testCase, culprits));
  const inside = tally(counted);
  const controls = population.filter((testCase) => !takesPart(testCase, culprits));
  const outside = tally(controls);
  if (!leadsWithCounts({ inside, outside }, culprits)) return { inside, outside, facts };
  const differsOtherwise = !areEqualButForSuspects(view, counted.filter(failed), controls, culprits);
  const counts = countsSentence({ inside, outside }, culprits, { ...countedTests(view, counted, finding), differsOtherwise });
  return { inside, outside, facts: [counts, ...facts] };
}
