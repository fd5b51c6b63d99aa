import type { Allowance } from 'aisbf-check';
import type { UploadOptions } from './upload-option.js';

/** The report formats that `fleet` can write in addition to its table. */
export const FLEET_REPORT_FORMATS = ['html', 'json'] as const;

/** A report file to write. */
export interface FleetReport {
  readonly format: (typeof FLEET_REPORT_FORMATS)[number];
  readonly file: string;
}

/** Options of the `fleet` command, which diagnoses many clusters. */
export interface FleetOptions extends UploadOptions {
  /** The number of clusters that run at once. */
  readonly jobs: number;
  /** The side effects that checks may have, such as spending money. */
  readonly allow?: readonly Allowance[];
  /** The ids of the only checks to run. */
  readonly check?: readonly string[];
  /** The ids of checks to leave out. */
  readonly skip?: readonly string[];
  readonly proxy?: string;
  readonly failOn: 'error' | 'warning';
  /** The time limit for each cluster, in milliseconds. */
  readonly timeout?: number;
  /** A local folder or S3 location with run records, which are evaluated instead of probing. */
  readonly from?: string;
  readonly json?: true;
  readonly report?: readonly FleetReport[];
}
