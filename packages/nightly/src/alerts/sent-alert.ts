import type { Finding } from 'aisbf-check';
import type { AlertKind } from './alert-schema.js';

/** The last alert that was sent about a finding. */
export interface SentAlert {
  readonly fingerprint: string;
  readonly kind: AlertKind;
  readonly severity: Finding['severity'];
  /** ISO 8601. */
  readonly at: string;
}
