import type { RunCommandOptions } from 'aisbf-check/commands';
import type { UploadOptions } from './upload-option.js';

export interface NightlyOptions extends RunCommandOptions, UploadOptions {
  /** Run records that are older than this many days are deleted. */
  readonly keepRecords?: number;
}
