import { allChecks } from 'aisbf-check';
import { escapeControls } from 'aisbf-check/runs';
import { groupBy, uniq } from 'es-toolkit';
import type { Lab } from '../../../api/lab.js';
import { takeProviderCalls } from '../../../components/replay/replay-fault.js';
import { standInNote } from '../../../team-files/aisbf-config/provider-types.js';
import { runChecksOnLab } from '../../shared/diagnose-lab.js';
import { callsOfSpecs } from '../recorded-replay.js';
import { rows } from '../result-text.js';
import { isSpecCase, type JudgedCase, SPECS_CHECK } from '../spec-failures.js';
import { callRows } from './call-text.js';
import { ignoredSettingLines } from './node-kind.js';

export interface SpecResult {
  readonly status: 'passed' | 'failed';
  /** The spec's failures, what the providers received, and what the lab assumed. */
  readonly report: string;
}

const placeOf = ({ cell }: JudgedCase): string => cell.node ?? cell.entry ?? 'cluster';

async function run(lab: Lab, name: string) {
  // Calls of earlier requests do not belong to this spec.
  takeProviderCalls(lab);
  const { view } = await runChecksOnLab(lab, { checks: allChecks.filter(({ id }) => id === SPECS_CHECK), specs: [name], observeMs: 0 });
  const tests = view.cells.filter((one) => isSpecCase(one) && one.cell.part === name && one.verdict.status !== 'not-applicable');
  return { tests, calls: callsOfSpecs(view, takeProviderCalls(lab)) };
}

const didNotPass = ({ verdict }: JudgedCase): boolean => verdict.status !== 'pass';
const nothingRan = (name: string): string => `No test of the spec "${name}" ran.`;

/** Returns a line for each kind of failure, with the places that had it. */
export const failureLines = (tests: readonly JudgedCase[]): readonly string[] =>
  Object.values(
    groupBy(tests.filter(didNotPass), ({ cell, verdict: { code, data } }) => `${cell.part} ${code} ${data.line} ${data.column}`),
  ).map((alike) => `on ${uniq(alike.map(placeOf)).join(', ')}: ${alike[0]?.verdict.reason}`);

/** Runs one spec of a lab, and returns a line for each of its tests that did not pass. */
export async function failuresOfSpec(lab: Lab, name: string): Promise<readonly string[]> {
  const { tests } = await run(lab, name);
  return tests.length === 0 ? [nothingRan(name)] : tests.filter(didNotPass).map((test) => `${placeOf(test)}: ${test.verdict.reason}`);
}

/** Runs one spec of a lab that was started with the options of `labOnFiles`. */
export async function runSpec(lab: Lab, name: string): Promise<SpecResult> {
  const { tests, calls } = await run(lab, name);
  if (tests.length === 0) return { status: 'failed', report: nothingRan(name) };
  const failures = failureLines(tests);
  const standIns = (lab.spec.config?.standIns ?? []).filter(({ provider }) => calls.some((call) => call.provider === provider));
  const lines = [
    ...(failures.length === 0 ? [`Spec "${name}" passes in the lab`] : failures.map((failure) => `Spec "${name}" fails ${failure}`)),
    ...callRows(calls),
    ...rows('note', [...standIns.map(standInNote), ...ignoredSettingLines(lab.spec, lab.nodeKind)]),
  ];
  return { status: failures.length === 0 ? 'passed' : 'failed', report: `${lines.map(escapeControls).join('\n')}\n` };
}
