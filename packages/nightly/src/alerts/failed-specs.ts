import type { Document, Finding } from 'aisbf-check/runs';
import { uniqBy } from 'es-toolkit';
import type { Alert } from './alert-schema.js';

/** Returns each line of a spec file whose failure a finding explains. */
export function failedSpecsOf(finding: Finding, { specs = [] }: Document): NonNullable<Alert['specs']> {
  const suspects = finding.culprits.filter(({ factor }) => factor === 'node').map(({ level }) => level);
  return specs
    .filter(({ name }) => finding.specs?.includes(name))
    .flatMap(({ name, tests }) => {
      // On other nodes, the spec may fail for another reason.
      const onSuspects = tests.filter(({ node = '', failure }) => failure !== undefined && suspects.includes(node));
      const failures = (onSuspects.length > 0 ? onSuspects : tests).flatMap(({ failure, reason }) =>
        failure === undefined ? [] : { name, file: failure.file, line: failure.line, reason },
      );
      return uniqBy(failures, ({ line }) => line);
    });
}
