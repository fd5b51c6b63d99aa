import type { CommandKit } from 'aisbf-check/commands';
import type { Option } from 'commander';
import { parseS3Location, type S3Location } from '../storage/s3-location.js';

export interface UploadOptions {
  readonly upload?: S3Location;
}

export const uploadOption = ({ Option, InvalidArgumentError }: Pick<CommandKit, 'Option' | 'InvalidArgumentError'>): Option =>
  new Option('--upload <place>', 'also send run records to S3 or compatible storage: s3://BUCKET/PREFIX, with the AWS variables').argParser(
    (text): S3Location => {
      const location = parseS3Location(text);
      if (location === undefined) throw new InvalidArgumentError('write s3://BUCKET or s3://BUCKET/PREFIX.');
      return location;
    },
  );
