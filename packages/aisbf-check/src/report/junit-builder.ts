import junit, { type Builder } from 'junit-report-builder';

const isBuilder = (value: unknown): value is Builder =>
  typeof value === 'object' && value !== null && 'newBuilder' in value && typeof value.newBuilder === 'function';

/**
 * The library's types declare a `default` export that its CommonJS file lacks when Node imports it as ESM, so both shapes are tested at run
 * time.
 */
export function newJUnit(): Builder {
  const candidates: readonly unknown[] = [junit, junit.default];
  const builder = candidates.find(isBuilder);
  if (builder === undefined) throw new Error('Failed to write JUnit: junit-report-builder has no builder. Please reinstall aisbf-check.');
  return builder.newBuilder();
}
