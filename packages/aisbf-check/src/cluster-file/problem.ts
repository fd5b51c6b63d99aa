import { runnable } from '../model/runnable.js';

/** One mistake in a cluster file, with its position. Lines and columns count from 1. */
export interface Problem {
  /** Set if the problem is in a spec file that the cluster file names, and not in the cluster file itself. */
  readonly file?: string;
  readonly line: number;
  readonly column: number;
  /** The path of the key, such as `nodes[1].url`. It is empty if the problem concerns the whole file. */
  readonly path: string;
  readonly message: string;
  /** Set if the key has no value. The message then continues the path as a sentence. */
  readonly isMissing?: true;
  /** Set if a warning only informs, because nothing in the file is wrong. */
  readonly needsNoRepair?: true;
}

/** Reports all problems of an unusable cluster file. The command then exits with 78. */
export class ClusterFileError extends Error {
  override readonly name = 'ClusterFileError';

  /** @param options `summary` replaces the default message, which lists the problems. Use it if there is no position, as for a missing file. */
  constructor(
    readonly file: string,
    readonly problems: readonly Problem[],
    options: ErrorOptions & { readonly summary?: string } = {},
  ) {
    super(
      runnable(options.summary ?? describeProblems({ file, name: 'cluster file', page: 'cluster-file' }, problems)),
      options.cause === undefined ? undefined : { cause: options.cause },
    );
  }
}

export function formatProblem(problem: Problem, clusterFile: string): string {
  const { file = clusterFile, line, column, path, message, isMissing } = problem;
  if (path === '') return `${file}:${line}:${column} ${message}`;
  // `nodes[1].url is missing` reads as a sentence, so it gets no colon.
  const separator = isMissing ? '' : ':';
  return `${file}:${line}:${column} ${path}${separator} ${message}`;
}

/** A file that is no cluster file at all may have thousands. */
const MAX_LISTED = 100;

export function describeProblems(
  { file, name, page }: { readonly file: string; readonly name: string; readonly page: string },
  problems: readonly Problem[],
): string {
  const count = problems.length === 1 ? '1 problem' : `${problems.length} problems`;
  const pronoun = problems.length === 1 ? 'it' : 'them';
  const lines = problems.slice(0, MAX_LISTED).map((problem) => `  ${formatProblem(problem, file)}`);
  if (problems.length > MAX_LISTED) lines.push(`  and ${problems.length - MAX_LISTED} more`);
  return [
    `Failed to read the ${name} ${file}: ${count}. Please correct ${pronoun} (aisbf-check explain ${page} describes every key).`,
    ...lines,
  ].join('\n');
}
