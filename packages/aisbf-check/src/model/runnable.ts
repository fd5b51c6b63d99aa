import { basename, delimiter, dirname } from 'node:path';

/** How this process was started. */
export interface Invocation {
  /** Path of the program: `process.argv[1]`. */
  readonly program: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The folder of this package's source code. It matters when another program uses the package as a library. */
  readonly packagePath: string;
}

const isInNodeModules = (path: string): boolean => /[\\/]node_modules[\\/]/.test(path);

/** Whether the user needs `npx` to run the program, because it is installed in a project and not globally. */
export function needsNpx({ program, env, packagePath }: Invocation): boolean {
  // The Vitest plugin is a dependency of the project, even if that links to it.
  if (basename(program) === 'runner-entry.js') return true;
  const isUsedAsLibrary = !/^aisbf-check(\.js)?$/.test(basename(program));
  if (isUsedAsLibrary) return isInNodeModules(packagePath);
  if (!isInNodeModules(program)) return false;
  // npm adds the project's programs to the PATH of its child processes. The user's own shell does not have that PATH.
  const isStartedByNpm = env['npm_command'] !== undefined || env['npm_lifecycle_event'] !== undefined;
  const isOnPath = (env['PATH'] ?? '').split(delimiter).includes(dirname(program));
  return isStartedByNpm || !isOnPath;
}

const SUBCOMMANDS = [
  'changes',
  'compare',
  'completion',
  'contract',
  'diagnose',
  'doctor',
  'drill',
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
  'watch',
  '--help',
  '--version',
];
/** An ANSI colour code. It ends with a letter, so there is no word boundary after it. */
const COLOR = '\u001b\\[[\\d;]*m';
/** This lookahead only speeds up the search: the slow lookbehinds below then run only where the name occurs. */
const AT_PROGRAM_NAME = '(?=aisbf-check )';
/** The name must begin a word, and must not be the end of a path. */
const AT_WORD_START = `(?<=^|[^\\w./@-]|${COLOR})`;
/** The name must not follow `npx` and its options, the `--` of another command, or `Usage:`. */
const NOT_AFTER_PREFIX = '(?<!npx\\s+(?:--?[\\w-]+\\s+)*|-- |Usage: )';
const BEFORE_SUBCOMMAND = `(?= (?:${SUBCOMMANDS.join('|')})(?![\\w-]))`;
/** Matches `aisbf-check` at the start of a suggested command. */
const COMMAND = new RegExp(`${AT_PROGRAM_NAME}${AT_WORD_START}${NOT_AFTER_PREFIX}aisbf-check${BEFORE_SUBCOMMAND}`, 'gm');

/** A printed command may be pasted where the package is missing. Without `--no-install`, npx would then download a package of that name. */
const WITH_NPX = 'npx --no-install aisbf-check';

/** Adds `npx` to every aisbf-check command in a text, if a user who started the program like this needs it. */
export const runnableAs = (text: string, invocation: Invocation): string => (needsNpx(invocation) ? text.replace(COMMAND, WITH_NPX) : text);

/** Applies {@link runnableAs} for the current process. Every text for users passes through here. It is safe to apply twice. */
export const runnable = (text: string): string =>
  runnableAs(text, { program: process.argv[1] ?? '', env: process.env, packagePath: import.meta.dirname });
