export class OwnCheckError extends Error {
  override readonly name = 'OwnCheckError';
  readonly exitCode = 78;

  constructor(file: string, why: string, remedy: string, cause?: unknown) {
    super(`Failed to read the checks in ${file}: ${why}. Please ${remedy}.`, cause === undefined ? undefined : { cause });
  }
}
