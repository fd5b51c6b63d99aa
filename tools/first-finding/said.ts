import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { performance } from 'node:perf_hooks';
import { fingerprintOf, type RunChecksOptions } from 'aisbf-check';
import { z } from 'zod';

const saidShape = z.array(z.object({ fingerprint: z.string(), atMs: z.number() }));

/** The findings that a run reported before it ended, each with its time. */
export type Said = z.infer<typeof saidShape>;

const fileBeside = (record: string): string => record.replace(/\.ndjson$/, '.said.json');

/** Returns run options that write the early findings to a file beside the run record. */
export function notingSaid(record: string): Pick<RunChecksOptions, 'record' | 'onEvent' | 'onFinding'> {
  const reported: Said = [];
  let startedMs = 0;
  return {
    record,
    onEvent({ type }) {
      if (type === 'run-started') startedMs = performance.now();
      if (type === 'run-ended') writeFileSync(fileBeside(record), JSON.stringify(reported));
    },
    onFinding: (finding) => void reported.push({ fingerprint: fingerprintOf(finding), atMs: Math.round(performance.now() - startedMs) }),
  };
}

/** Reads the early findings of a run record. Returns undefined if another command made the record. */
export const saidBeside = (record: string): Said | undefined =>
  existsSync(fileBeside(record)) ? saidShape.parse(JSON.parse(readFileSync(fileBeside(record), 'utf8'))) : undefined;
