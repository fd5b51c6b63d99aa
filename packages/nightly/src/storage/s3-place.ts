/** The location of run records in an S3 bucket. */
export interface S3Place {
  readonly bucket: string;
  /** The prefix of every key. It is empty or ends with a slash. */
  readonly prefix: string;
}

/** Parses `s3://BUCKET/PREFIX`. Returns undefined for any other text. */
export function s3PlaceIn(text: string): S3Place | undefined {
  const [, bucket, prefix = ''] = /^s3:\/\/([^/]+)(?:\/(.*))?$/.exec(text) ?? [];
  if (bucket === undefined) return undefined;
  return { bucket, prefix: prefix.replace(/\/*$/, (end) => (prefix.length === end.length ? '' : '/')) };
}

export const placeText = ({ bucket, prefix }: S3Place): string => `s3://${bucket}/${prefix}`;
