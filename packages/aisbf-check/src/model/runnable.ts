import { basename, delimiter, dirname } from 'node:path';

/** How this process was started. */
export interface Start {
  /** Path of the program: `process.argv[1]`. */
  readonly program: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Path of this package's code, for a program of somebody else that uses it as a library. */
  readonly code: string;
}

const isInstalled = (path: string): boolean => /[\\/]node_modules[\\/]/.test(path);

/**
 * True where a shell finds the program only by way of `npx`: it is installed in a project. npm puts the folder of such programs on the PATH
 * of what it starts, which is not the PATH of the person who reads the output.
 */
export function needsNpx({ program, env, code }: Start): boolean {
  if (!/^aisbf-check(\.js)?$/.test(basename(program))) return isInstalled(code);
  if (!isInstalled(program)) return false;
  const isLent = env['npm_command'] !== undefined || env['npm_lifecycle_event'] !== undefined;
  return isLent || !(env['PATH'] ?? '').split(delimiter).includes(dirname(program));
}

const COMMANDS = [
  ...[
    'changes',
    'compare',
    'completion',
    'contract',
    'diagnose',
    'doctor',
    'explain',
    'export',
    'fleet',
    'gate',
    'history',
    'init',
    'judge',
    'lab',
  ],
  ...['merge', 'nightly', 'replay', 'reproduce', 'score', 'watch', '--help', '--version'],
];
/** What makes a word coloured on a terminal ends with a letter. */
const COLOR = '\u001b\\[[\\d;]*m';
/**
 * A command line of ours: not the end of a path, not with its `npx` already, and not what another command runs (`lab -- aisbf-check ...`),
 * which has the folder on its PATH. Usage lines are a notation.
 */
const COMMAND = new RegExp(
  `(?=aisbf-check )(?<=^|[^\\w./@-]|${COLOR})(?<!npx\\s+(?:--?[\\w-]+\\s+)*|-- |Usage: )aisbf-check(?= (?:${COMMANDS.join('|')})(?![\\w-]))`,
  'gm',
);

/** A printed command may be pasted where the package is missing. Without the option, npx would install whatever the registry has under our name. */
const WITH_NPX = 'npx --no-install aisbf-check';

/** The text with every command line of ours as a person can run it who started it that way. */
export const runnableAs = (text: string, start: Start): string => (needsNpx(start) ? text.replace(COMMAND, WITH_NPX) : text);

/** The same for this process. Whatever prints, sends or stores a text for people passes it through here, once or more often. */
export const runnable = (text: string): string =>
  runnableAs(text, { program: process.argv[1] ?? '', env: process.env, code: import.meta.dirname });
