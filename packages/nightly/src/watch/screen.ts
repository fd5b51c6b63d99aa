import { type Io, terminalText } from 'aisbf-check/commands';
import { createLogUpdate } from 'log-update';

export interface Screen {
  /** Appends lines to the log on stdout. */
  say(lines: readonly string[]): void;
  /** Replaces the live status. It is shown only on a terminal. */
  show(text: string): void;
  /** Leaves the last status on the screen and restores the terminal. */
  end(): void;
}

/** The status goes to stderr, so `watch > incident.log` saves the events and still shows the status. */
export function createWatchScreen({ stdout, stderr }: Io): Screen {
  const write = (lines: readonly string[]): void => {
    for (const line of lines) stdout.write(terminalText(`${line}\n`));
  };
  if (stderr.isTTY !== true) return { say: write, show: () => undefined, end: () => undefined };
  const liveStatus = createLogUpdate(process.stderr);
  let statusText = '';
  return {
    say(lines) {
      if (lines.length === 0) return;
      liveStatus.clear();
      write(lines);
      if (statusText !== '') liveStatus(statusText);
    },
    show(text) {
      statusText = terminalText(text);
      liveStatus(statusText);
    },
    end: () => liveStatus.done(),
  };
}
