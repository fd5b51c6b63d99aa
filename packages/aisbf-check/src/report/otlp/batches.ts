/** The number of spans in one request or output line. It matches the batch processor of the OpenTelemetry SDK. */
const BATCH_SIZE = 512;

/** Splits items into batches lazily, so that only one batch is in memory. */
export function* batches<T>(items: Iterable<T>): Generator<T[]> {
  let batch: T[] = [];
  for (const item of items) {
    batch.push(item);
    if (batch.length < BATCH_SIZE) continue;
    yield batch;
    batch = [];
  }
  if (batch.length > 0) yield batch;
}
