import { runnable } from '../model/runnable.js';

/** One thing that is wrong with a cluster file, with the place where it stands. Lines and columns count from 1. */
export interface Problem {
  /** The spec file that has the problem. It is left out for the cluster file's other keys. */
  readonly file?: string;
  readonly line: number;
  readonly column: number;
  /** The key as a person would say it, e.g. `nodes[1].url`; empty for the file as a whole. */
  readonly path: string;
  readonly message: string;
}

/** A cluster file that cannot be used. Holds all its problems; the command line ends with 78. */
export class ClusterFileError extends Error {
  override readonly name = 'ClusterFileError';

  /** @param summary for problems of no place in the file (it is missing, say); left out: the count and a line for each problem */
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

/** `cluster.yaml:2:11 require[0]: no check has the id ...`. */
export function placed(problem: Problem, clusterFile: string): string {
  const { file = clusterFile, line, column, path, message } = problem;
  return `${file}:${line}:${column}${path === '' ? '' : ` ${path}${message.startsWith('is missing') ? '' : ':'}`} ${message}`;
}

/** A file of another kind may have a problem on each of thousands of lines. */
const MAX_LISTED = 100;

/** The count, and a line for each problem. */
export function describeProblems(
  { file, name, page }: { readonly file: string; readonly name: string; readonly page: string },
  problems: readonly Problem[],
): string {
  const count = problems.length === 1 ? '1 problem' : `${problems.length} problems`;
  const it = problems.length === 1 ? 'it' : 'them';
  const lines = problems.slice(0, MAX_LISTED).map((problem) => `  ${placed(problem, file)}`);
  if (problems.length > MAX_LISTED) lines.push(`  and ${problems.length - MAX_LISTED} more`);
  return [
    `Failed to read the ${name} ${file}: ${count}. Please correct ${it} (aisbf-check explain ${page} describes every key).`,
    ...lines,
  ].join('\n');
}
