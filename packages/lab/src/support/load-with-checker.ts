import { LabUsageError } from './errors.js';

/** Imports modules that need the checker. It is loaded on first use, so that a lab also runs without it. */
export async function loadWithChecker<T>(load: () => Promise<T>): Promise<T> {
  try {
    return await load();
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new LabUsageError(`Failed to load aisbf-check: ${why}. Please install it beside the lab.`, { cause });
  }
}
