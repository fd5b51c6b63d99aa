import { access } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { HistoryStore } from '../../../packages/nightly/src/history/store.js';
import { uploadRecords } from '../../../packages/nightly/src/storage/upload-records.js';
import { aWorkspace } from '../../cli/command-line.js';

test('a record stays queued if a credentials file is missing, but a deleted record does not', async () => {
  await using workspace = await aWorkspace();
  using store = new HistoryStore(':memory:');
  const files = [await workspace.write('kept.ndjson', '{}'), 'deleted.ndjson'];
  const bucket = { put: () => access(join(workspace.folder, 'web-identity-token')) };
  const upload = { folder: workspace.folder, files, location: { bucket: 'records', prefix: '' } };
  await uploadRecords(upload, bucket, store, { stderr: { write: () => true } }, () => undefined);
  expect(store.uploads('s3://records/')).toEqual(['kept.ndjson']);
});
