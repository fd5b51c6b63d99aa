/** Reports a file with custom checks that cannot be used. The CLI exits with 78 (configuration error). */
export class OwnCheckError extends Error {
  override readonly name = 'OwnCheckError';
  readonly exitCode = 78;

  constructor(file: string, why: string, remedy: string, cause?: unknown) {
    super(`Failed to read the checks in ${file}: ${why}. Please ${remedy}.`, cause === undefined ? undefined : { cause });
  }
}
