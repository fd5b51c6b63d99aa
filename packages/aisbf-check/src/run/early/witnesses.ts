import type { Check } from '../../checks/core/check.js';
import { replay } from '../../checks/core/drive.js';
import { judgeCase } from '../../checks/core/judge-case.js';
import { notSent } from '../../checks/core/not-sent.js';
import { restsOnTime } from '../../judge/observer/time-verdicts.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { Interim } from '../../probe/interim.js';

/** What can be relied on in a run that is under way. */
export interface Witnesses {
  /** Test cases that did not pass and want no more probes, where the same test has a result on every node and for every identity. */
  readonly ids: ReadonlySet<CaseId>;
  /** Those of them that got a wrong response. The others are inconclusive, late or timed out, which many causes share. */
  readonly strong: ReadonlySet<CaseId>;
  /** Those of them that were late or timed out. */
  readonly late: ReadonlySet<CaseId>;
  /** Checks with test cases that have not ended. */
  readonly openChecks: ReadonlySet<string>;
}

const testOf = ({ cell }: JudgedCase): string => JSON.stringify([cell.check, cell.part, cell.route, cell.entry]);

const isStrong = (one: JudgedCase): boolean => one.verdict.status === 'fail' && !restsOnTime(one);

/** @param ended results of the test cases that have ended; the view has provisional ones of the others */
export function witnessesIn(view: RunView, ended: Interim['verdicts'], checks: readonly Check[]): Witnesses {
  const open = view.cells.filter(({ id }) => !ended.has(id));
  const incomplete = new Set(open.filter(({ verdict }) => verdict.status === 'not-evaluated').map(testOf));
  // Shared work is kept by context.
  const ctx = { ...view.ctx };
  const hasAllResponses = ({ cell }: JudgedCase): boolean =>
    checks.some((check) => check.id === cell.check && replay(judgeCase(check, cell, ctx), view.seen, notSent).missing === 0);
  const isWitness = (one: JudgedCase): boolean => {
    const { status } = one.verdict;
    if ((status !== 'fail' && status !== 'unknown') || incomplete.has(testOf(one))) return false;
    return ended.has(one.id) || (isStrong(one) && hasAllResponses(one));
  };
  const all = view.cells.filter(isWitness);
  return {
    ids: new Set(all.map(({ id }) => id)),
    strong: new Set(all.filter(isStrong).map(({ id }) => id)),
    late: new Set(all.filter(restsOnTime).map(({ id }) => id)),
    openChecks: new Set(open.map(({ cell }) => cell.check)),
  };
}
