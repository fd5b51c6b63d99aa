import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import { vi } from 'vitest';

const tool = fileURLToPath(new URL('../../packages/aisbf-check/bin/aisbf-check.js', import.meta.url));

/** A command that runs in a pseudo-terminal, as it does for a person. */
export interface Terminal {
  /** Returns the output so far, without colours and cursor movements. */
  shown(): string;
  /** Waits until the text appears after the previous match. */
  until(text: string): Promise<void>;
  /** Sends keystrokes. Enter is `\r` and Ctrl-C is `\x03`. */
  press(keys: string): void;
  /** Resolves with the exit code. */
  readonly ended: Promise<number | null>;
}

const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/**
 * Starts `aisbf-check WORDS` in a pseudo-terminal, using `script` from util-linux. Stdout goes to the file `stdout`.
 *
 * @param command the program to start; the default is this repository's entry script
 */
export function inTerminal(
  folder: string,
  env: Readonly<Record<string, string>>,
  words: readonly string[],
  stdout: string,
  command: readonly string[] = [process.execPath, tool],
): Terminal {
  const line = `stty cols 100 rows 50; exec ${[...command, ...words].map(quoted).join(' ')} > ${quoted(stdout)}`;
  const child = spawn('script', ['-qefc', line, '/dev/null'], {
    cwd: folder,
    env: { PATH: process.env['PATH'] ?? '', HOME: folder, TERM: 'xterm', SHELL: '/bin/sh', ...env },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  let text = '';
  let searchFrom = 0;
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    text += chunk;
  });
  const shown = () => stripVTControlCharacters(text);
  return {
    shown,
    async until(wanted) {
      await vi.waitFor(
        () => {
          const index = shown().indexOf(wanted, searchFrom);
          if (index < 0) throw new Error(`It does not show ${wanted}, but:\n${shown().slice(searchFrom)}`);
          searchFrom = index + wanted.length;
        },
        { timeout: 40_000, interval: 20 },
      );
    },
    press: (keys) => void child.stdin.write(keys),
    ended: new Promise((resolve) => child.once('close', resolve)),
  };
}
