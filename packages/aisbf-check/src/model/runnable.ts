import { basename, delimiter, dirname } from 'node:path';

/** How this process was started. */
export interface Invocation {
  /** Path of the program: `process.argv[1]`. */
  readonly program: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The path of this package's code. It matters when another program uses the package as a library. */
  readonly code: string;
}

const isInstalled = (path: string): boolean => /[\\/]node_modules[\\/]/.test(path);

/**
 * Whether the user needs `npx` to run the program, because it is installed in a project and not globally. The PATH of a process that npm
 * started proves nothing: npm adds the project's programs to it, but the user's shell does not.
 */
export function needsNpx({ program, env, code }: Invocation): boolean {
  if (!/^aisbf-check(\.js)?$/.test(basename(program))) return isInstalled(code);
  if (!isInstalled(program)) return false;
  const isStartedByNpm = env['npm_command'] !== undefined || env['npm_lifecycle_event'] !== undefined;
  return isStartedByNpm || !(env['PATH'] ?? '').split(delimiter).includes(dirname(program));
}

const COMMANDS = [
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
  'merge',
  'nightly',
  'replay',
  'reproduce',
  'score',
  'watch',
  '--help',
  '--version',
];
/** An ANSI colour code. It ends with a letter, so there is no word boundary after it. */
const COLOR = '\u001b\\[[\\d;]*m';
/**
 * Matches `aisbf-check` at the start of a command line. It does not match the end of a path, a command that already has `npx`, a usage line,
 * or a command that another command runs with the right PATH (`lab -- aisbf-check ...`).
 */
const COMMAND = new RegExp(
  `(?=aisbf-check )(?<=^|[^\\w./@-]|${COLOR})(?<!npx\\s+(?:--?[\\w-]+\\s+)*|-- |Usage: )aisbf-check(?= (?:${COMMANDS.join('|')})(?![\\w-]))`,
  'gm',
);

/** A printed command may be pasted where the package is missing. Without the option, npx would install whatever the registry has under our name. */
const WITH_NPX = 'npx --no-install aisbf-check';

/** Adds `npx` to every aisbf-check command in a text, if a user who started the program like this needs it. */
export const runnableAs = (text: string, start: Invocation): string => (needsNpx(start) ? text.replace(COMMAND, WITH_NPX) : text);

/** Applies {@link runnableAs} for the current process. Every text for users passes through here, and a second pass changes nothing. */
export const runnable = (text: string): string =>
  runnableAs(text, { program: process.argv[1] ?? '', env: process.env, code: import.meta.dirname });
