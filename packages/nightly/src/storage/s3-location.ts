export interface S3Location {
  readonly bucket: string;
  /** The prefix of every key. It is empty or ends with a slash. */
  readonly prefix: string;
}

export function parseS3Location(text: string): S3Location | undefined {
  const [, bucket, prefix = ''] = /^s3:\/\/([^/]+)(?:\/(.*))?$/.exec(text) ?? [];
  if (bucket === undefined) return undefined;
  const folder = prefix.replace(/\/+$/, '');
  return { bucket, prefix: folder === '' ? '' : `${folder}/` };
}

export const formatS3Location = ({ bucket, prefix }: S3Location): string => `s3://${bucket}/${prefix}`;
