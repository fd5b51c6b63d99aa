import { isEqual, isPlainObject, uniq } from 'es-toolkit';

/**
 * Applies to a file as it was written the changes that were made to its summary. So whatever no fault has changed reaches the node as
 * written, also if the summary has converted or completed it.
 */
export function withChanges(written: unknown, summary: unknown, changed: unknown): unknown {
  if (isEqual(summary, changed)) return written;
  if (Array.isArray(written) && Array.isArray(summary) && Array.isArray(changed) && written.length === summary.length) {
    return changed.map((item) => written[summary.findIndex((original) => isEqual(original, item))] ?? item);
  }
  if (!(isPlainObject(written) && isPlainObject(summary) && isPlainObject(changed))) return changed;
  const keys = uniq([...Object.keys(written), ...Object.keys(changed)]);
  return Object.fromEntries(keys.map((key) => [key, withChanges(written[key], summary[key], changed[key])]));
}
