import type { RunCommandOptions } from 'aisbf-check/commands';
import type { UploadOptions } from './upload-option.js';

export type NightlyOptions = RunCommandOptions & UploadOptions;
