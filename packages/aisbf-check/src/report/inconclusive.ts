import type { Check } from '../checks/core/check.js';
import { isUndeclared } from '../checks/core/results.js';
import { didYouMean } from '../cluster-file/did-you-mean.js';
import { testsDeclaredRoute } from '../diagnose/policy/declared-routes.js';
import { openCases, requiredChecks, type Unmet, unmetChecks } from '../diagnose/policy/exit-code.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { CaseId } from '../model/case-id.js';

/** A required check that came to no result. */
export interface Inconclusive {
  readonly check: string;
  /** Those without a result; 0 where it has none at all. */
  readonly testCases: number;
  /** The commonest. */
  readonly reason: string;
  /** What to do about it. */
  readonly hint: string;
}

/** `spends` as `--allow spends`, `mutates or spends` as `--allow mutates or --allow spends`. */
export const allowOptions = (allow: string): string => `--allow ${allow.replaceAll(' or ', ' or --allow ').replaceAll(' and ', ',')}`;

const ONCE_MORE = 'Run it again: another run may have a result.';

/** The next step for each reason that a test case gives for having no result. Only reasons that pass with time say "run it again". */
const HINTS: Readonly<Record<string, string>> = {
  budget: 'Raise the budget in the cluster file, or narrow the run with --route.',
  'body-too-large': 'Raise limits.maxBodyBytes in the cluster file.',
  'sweep-truncated': 'Raise limits.maxScannedKeys in the cluster file.',
  'stream-may-harm': 'Set forceStream: true on the route or spec to send the stream anyway, or do not ask for a stream.',
  'endpoint-may-harm': 'Use the path below /api/u/USER, or send it anyway with --allow harm.',
  'in-production': 'Set convergence.inProduction: true in the cluster file, or leave the spec out with --tag.',
  'not-in-response': 'Remove that expectation from the spec, or use a route whose responses show it.',
  'would-trip-cooldown': 'Repair what failed before it, or send it anyway with --allow harm.',
  'known-slow': 'Repair the slow node, or exclude it with nodes[].drain.',
  'not-asked': 'The record lacks its probes: make a new one with aisbf-check diagnose --record FILE.',
  busy: 'Run it again when this machine has time to spare, or on another one.',
  interrupted: 'Run it again and let it finish. --timeout gives it longer.',
  'used-before': 'Run it again when the window of rateLimit has passed.',
  'others-used-the-token': ONCE_MORE,
  'not-at-once': ONCE_MORE,
  'own-clock-set': ONCE_MORE,
  intermittent: ONCE_MORE,
};

const addOrDrop = (check: string): string => `Add that line to the cluster file, or take ${check} out of require.`;

/** The allowance that a test case was left out for: what it says itself, else what its check needs. */
function allowanceFor({ cell, verdict: { data } }: JudgedCase, view: RunView, checks: readonly Check[]): string | undefined {
  if (typeof data['allow'] === 'string') return data['allow'];
  if (data['because'] !== 'effect-not-allowed') return undefined;
  const ways = checks.find(({ id }) => id === cell.check)?.needs(view.ctx) ?? [];
  return ways.map((effects) => effects.filter((effect) => effect !== 'read').join(' and ')).join(' or ') || undefined;
}

function hintFor(open: JudgedCase, view: RunView, checks: readonly Check[]): string {
  const { cell, verdict } = open;
  if (isUndeclared(verdict)) return testsDeclaredRoute(view, open) ? 'Add that line to the cluster file.' : addOrDrop(cell.check);
  const allow = allowanceFor(open, view, checks);
  if (allow !== undefined) return `Run it with ${allowOptions(allow)}: ${cell.check} needs that.`;
  if (verdict.data['class'] === 'store-denied') return 'Grant the permission: aisbf-check doctor prints the line.';
  if (verdict.code === 'store-access') return 'Correct the account in the cluster file: aisbf-check doctor tests it.';
  const { because } = verdict.data;
  const known = typeof because === 'string' ? HINTS[because] : undefined;
  if (known !== undefined) return known;
  if (verdict.code === 'in-cooldown') return 'Run it again when the cooldown of the provider has ended.';
  if (verdict.code === 'observer-failed') return ONCE_MORE;
  return `aisbf-check explain ${cell.check} says what the check needs; --skip ${cell.check} skips it.`;
}

function unmet({ check, why }: Unmet, checks: readonly Check[]): Inconclusive {
  if (why === undefined) {
    const known = checks.map(({ id }) => id);
    return {
      check,
      testCases: 0,
      reason: `unknown check${didYouMean(check, known)}`,
      hint: 'Correct it under require in the cluster file.',
    };
  }
  const hint = /; (add|declare) /.test(why) ? addOrDrop(check) : `Take ${check} out of require, or see aisbf-check explain ${check}.`;
  return { check, testCases: 0, reason: why, hint };
}

/** The required checks without a result and why, in the order in which they are required. */
export function inconclusiveOf(view: RunView, checks: readonly Check[], explained: ReadonlySet<CaseId>): readonly Inconclusive[] {
  const open = openCases({ view, explained, checks });
  const without = new Map(unmetChecks(view, checks).map((one) => [one.check, one]));
  return [...new Set(requiredChecks(view, checks))].flatMap((check) => {
    const lacks = without.get(check);
    if (lacks !== undefined) return [unmet(lacks, checks)];
    const own = open.filter(({ cell }) => cell.check === check);
    const count = ({ verdict }: JudgedCase): number => own.filter((one) => one.verdict.reason === verdict.reason).length;
    const [first] = own.toSorted((a, b) => count(b) - count(a));
    return first === undefined ? [] : [{ check, testCases: own.length, reason: first.verdict.reason, hint: hintFor(first, view, checks) }];
  });
}
