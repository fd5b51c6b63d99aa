import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { ResultStatus, TestResult } from '../../model/test-result.js';
import { repeatCommand } from '../../report/repeat.js';
import { terminalText } from '../../report/terminal-text.js';
import type { TestOutcome } from './test-outcome.js';

/** It is plain data, because it is sent between processes. */
interface CaseResult {
  readonly id: CaseId;
  readonly status: Exclude<ResultStatus, 'not-applicable'>;
  readonly code: TestResult['code'];
  readonly reason: string;
  /** The command that repeats the request. It is undefined if the test case passed or sent nothing. */
  readonly command?: string | undefined;
}

export function caseResult(judged: JudgedCase, view: RunView): CaseResult | undefined {
  const { status, code, reason } = judged.verdict;
  if (status === 'not-applicable') return undefined;
  return { id: judged.id, status, code, reason, command: status === 'pass' ? undefined : repeatCommand(judged, view) };
}

export const withRepeatCommand = (message: string, command: string | undefined): string =>
  terminalText(command === undefined ? message : `${message}\nRepeat it with:\n${command}`);

export function plainOutcome({ status, code, reason, command }: CaseResult): TestOutcome {
  if (status === 'pass') return { state: 'passed', message: '' };
  if (status === 'not-evaluated') return { state: 'skipped', message: terminalText(reason) };
  return { state: status === 'fail' ? 'failed' : 'broken', message: withRepeatCommand(`${status} (${code}): ${reason}`, command) };
}
