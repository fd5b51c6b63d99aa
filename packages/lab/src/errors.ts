/** The user's request is invalid: for example, it names an unknown fault or a target that the fault cannot have. */
export class LabUsageError extends Error {
  override readonly name = 'LabUsageError';
  readonly exitCode = 64;
}

/** The lab failed to start, or one of its faults did not take effect. */
export class LabNotStarted extends Error {
  override readonly name = 'LabNotStarted';
  readonly exitCode = 70;
}
