import type { Finding } from 'aisbf-check/runs';
import type { AlertKind } from './alert-schema.js';

export interface SentAlert {
  readonly fingerprint: string;
  readonly kind: AlertKind;
  readonly severity: Finding['severity'];
  /** When the alert was sent, in ISO 8601. */
  readonly at: string;
}
