import { type Io, terminalText } from 'aisbf-check/commands';
import { createLogUpdate } from 'log-update';

/** The output of `watch`: a log of events, and a live status below it. */
export interface Screen {
  /** Appends lines to the log on stdout. */
  say(lines: readonly string[]): void;
  /** Replaces the live status. It is shown only on a terminal. */
  show(text: string): void;
  /** Leaves the last status on the screen and restores the terminal. */
  end(): void;
}

/** Creates the screen. The status goes to stderr, so `watch > incident.log` saves the events and still shows the status. */
export function screenOf({ stdout, stderr }: Io): Screen {
  const write = (lines: readonly string[]): void => {
    for (const line of lines) stdout.write(terminalText(`${line}\n`));
  };
  if (stderr.isTTY !== true) return { say: write, show: () => undefined, end: () => undefined };
  const update = createLogUpdate(process.stderr);
  let shown = '';
  return {
    say(lines) {
      if (lines.length === 0) return;
      update.clear();
      write(lines);
      if (shown !== '') update(shown);
    },
    show(text) {
      shown = terminalText(text);
      update(shown);
    },
    end: () => update.done(),
  };
}
