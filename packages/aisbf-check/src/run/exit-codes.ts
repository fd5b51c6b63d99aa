/** The exit codes for success and for errors of the tool itself, from sysexits.h. A run also exits 1 (failed) or 2 (inconclusive). */
export const EXIT = { ok: 0, usage: 64, crash: 70, output: 73, configuration: 78 } as const;

/** An output file cannot be written. The command exits 73, as it does when stdout cannot be written. */
export class OutputError extends Error {
  override readonly name = 'OutputError';
  readonly exitCode = EXIT.output;
}

/** The command line is invalid, or names something that does not exist. The command exits 64. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
  readonly exitCode = EXIT.usage;
}
