import type { Allowance } from 'aisbf-check/runs';
import type { UploadOptions } from './upload-option.js';

export const FLEET_REPORT_FORMATS = ['html', 'json'] as const;

export interface FleetReport {
  readonly format: (typeof FLEET_REPORT_FORMATS)[number];
  /** Undefined if the user has named none. */
  readonly file: string | undefined;
}

export interface FleetOptions extends UploadOptions {
  readonly jobs: number;
  readonly allow?: readonly Allowance[];
  readonly check?: readonly string[];
  readonly skip?: readonly string[];
  readonly proxy?: string;
  readonly failOn: 'error' | 'warning';
  /** The time limit for each cluster, in milliseconds. */
  readonly timeout?: number;
  /** A local folder or S3 location with run records, which are evaluated instead of probing. */
  readonly from?: string;
  /** The days for which a record of `from` gives its cluster a result. */
  readonly maxAge: number;
  readonly json?: true;
  readonly report?: readonly FleetReport[];
}
