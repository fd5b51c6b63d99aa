import { allChecks } from '../../src/checks/registry.js';
import { contractOf } from '../../src/contracts/registry.js';
import { diagnoseFully } from '../../src/diagnose/diagnose.js';
import { judgeRecord } from '../../src/judge/judge.js';
import type { RunView } from '../../src/judge/run-view.js';
import type { Finding } from '../../src/model/finding.js';
import { memoizePerObject } from '../../src/model/once.js';
import type { RunRecord } from '../../src/record/events.js';
import { type RerunOptions, rerun } from './rerun.js';

export type Diagnosed = ReturnType<typeof diagnoseFully> & { readonly view: RunView };

const diagnose = (view: RunView): Diagnosed => ({ view, ...diagnoseFully(view, new Date(view.record.started.at)) });

/** Evaluates and diagnoses a stored run record, with the clock set to the start of that run. */
export const diagnosed = memoizePerObject((record: RunRecord): Diagnosed => diagnose(judgeRecord(record, allChecks, contractOf)));

/** Runs the checks against edited responses of a stored record (see {@link rerun}), and diagnoses the results. */
export function diagnosedRerun(options: RerunOptions): Diagnosed {
  const { record, results } = rerun(options);
  return diagnose(judgeRecord(record, options.checks ?? allChecks, contractOf, results));
}

/** Formats each finding as `id: factor level, factor level`, such as `node-slow: node aisbf-3`. */
export const named = (findings: readonly Finding[]): readonly string[] =>
  findings.map(({ id, culprits }) => `${id}: ${culprits.map(({ factor, level }) => `${factor} ${level}`).join(', ')}`);
