import type { Severity } from './test-case.js';

const ASCENDING: readonly Severity[] = ['warning', 'error', 'critical'];

/** Returns a number for comparing severities. A higher number is more severe. */
export const severityRank = (severity: Severity): number => ASCENDING.indexOf(severity);
