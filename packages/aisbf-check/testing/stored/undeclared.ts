import { omit } from 'es-toolkit';
import type { RunRecord } from '../../src/record/events.js';
import { healthy } from './records.js';

/** Returns the stored healthy run with this key removed from its cluster file. The `cluster` option of `rerun` can only replace keys. */
export function healthyWithout(key: 'mysql' | 'release'): RunRecord {
  const record = healthy();
  const { cluster } = record.started;
  return { ...record, started: { ...record.started, cluster: key === 'mysql' ? omit(cluster, ['mysql']) : omit(cluster, ['release']) } };
}
