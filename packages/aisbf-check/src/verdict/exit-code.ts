import type { Finding } from '../model/finding.js';
import type { Severity } from '../model/test-case.js';

/** True if a finding makes the exit code 1. */
export const failsRun = ({ waived, severity }: Finding, failOn: Severity = 'error'): boolean =>
  waived === null && (severity !== 'warning' || failOn === 'warning');
