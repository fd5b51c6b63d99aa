import { isOfCommand } from '../../diagnose/facts/spec-cases.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { Finding } from '../../model/finding.js';
import { passesUnchanged } from '../../run/repair/disputed-values.js';
import { showsRepair } from '../../run/tested-again.js';

export interface ReplayedCase {
  readonly id: CaseId;
  readonly outcome: 'fixed' | 'still-fails' | 'different' | 'cannot-replay';
  /** The current failure, or the reason why the test case could not run. If it is fixed, this is empty or names what was removed. */
  readonly why: string;
}

export function replayedCase(recorded: JudgedCase, replay: JudgedCase | undefined, finding?: Finding): ReplayedCase {
  const { id, result } = recorded;
  if (replay === undefined && isOfCommand(recorded))
    return { id, outcome: 'cannot-replay', why: 'a record holds no command: add -- YOUR COMMAND' };
  if (replay === undefined)
    return { id, outcome: 'cannot-replay', why: 'this test no longer exists: compare the cluster file with the recorded one' };
  const { status, code, reason } = replay.result;
  if (passesUnchanged(recorded, replay, finding))
    return { id, outcome: 'still-fails', why: 'its value has not changed; most nodes now have it too, and others still differ' };
  if (showsRepair(replay)) return { id, outcome: 'fixed', why: '' };
  if (status !== 'fail') return { id, outcome: 'cannot-replay', why: reason };
  if (code === result.code) return { id, outcome: 'still-fails', why: reason };
  return { id, outcome: 'different', why: `${reason} (before: ${result.reason})` };
}
