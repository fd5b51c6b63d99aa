import type { RunView } from '../../judge/run-view.js';
import { plural } from '../../model/plural.js';
import { oneLine } from '../../report/one-line.js';
import { terminalText } from '../../report/terminal-text.js';
import type { CommandProgress, TestCommand } from '../../runner/relay/relay.js';
import { specOf } from '../../specs/spec-of.js';
import type { Io } from '../process/io.js';

const SHOWN_LINES = 15;
const MAX_LINE_LENGTH = 300;

/** Shows the progress of the user's command, and at the end the output of one failed run. That output goes only to this terminal. */
export interface CommandOutput {
  readonly command: TestCommand | undefined;
  showFailure(view: RunView): void;
}

const shortened = (line: string): string => (line.length > MAX_LINE_LENGTH ? oneLine(line, MAX_LINE_LENGTH) : line);

function failureText({ label, ended }: CommandProgress): string {
  const { output = '', removedVariables = [] } = ended ?? {};
  const lines = output.trim() === '' ? [] : output.trimEnd().split('\n').slice(-SHOWN_LINES);
  const removed = `They ran without the variables that hold a secret of the cluster file: ${removedVariables.join(', ')}.`;
  return [
    lines.length === 0 ? `Your tests printed nothing ${label}.` : `The last lines of your tests ${label}:`,
    ...lines.map((line) => `  | ${shortened(line)}`),
    ...(removedVariables.length === 0 ? [] : [removed]),
  ].join('\n');
}

/** @param show gets the progress line, and whether that run of the command has ended */
export function createCommandOutput({ testCommand, cwd, env, stderr }: Io, show: (line: string, hasEnded: boolean) => void): CommandOutput {
  const failures: CommandProgress[] = [];
  function onProgress(progress: CommandProgress): void {
    const { label, requests, ended } = progress;
    show(`your tests ${label}: ${plural(requests, 'request')}${ended ? `, exit code ${ended.exitCode}` : ''}`, ended !== undefined);
    if (ended !== undefined && ended.exitCode !== 0) failures.push(progress);
  }
  return {
    command: testCommand && { words: testCommand, cwd, env, onProgress },
    showFailure({ cases, ctx }) {
      const tests = cases.filter(({ test }) => specOf(ctx.cluster, test)?.isCommand);
      // A run that failed only by our delay has passed since, and its output would mislead.
      const [failure] = [tests.filter(({ result }) => result.status === 'fail'), tests.filter(({ result }) => result.status !== 'pass')]
        .flat()
        .flatMap(({ test }) => failures.findLast(({ target }) => target === (test.node ?? 'balancer')) ?? []);
      if (failure !== undefined) stderr.write(terminalText(`${failureText(failure)}\n`));
    },
  };
}
