import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { performance } from 'node:perf_hooks';
import { fingerprintOf, type RunChecksOptions } from 'aisbf-check';
import { z } from 'zod';

const saidShape = z.array(z.object({ fingerprint: z.string(), atMs: z.number() }));

/** The findings that a run said before its end, and when. */
export type Said = z.infer<typeof saidShape>;

const fileBeside = (record: string): string => record.replace(/\.ndjson$/, '.said.json');

/** Options for a run that note beside its record what it says early. */
export function notingSaid(record: string): Pick<RunChecksOptions, 'record' | 'onEvent' | 'onFinding'> {
  const said: Said = [];
  let startedMs = 0;
  return {
    record,
    onEvent({ type }) {
      if (type === 'run-started') startedMs = performance.now();
      if (type === 'run-ended') writeFileSync(fileBeside(record), JSON.stringify(said));
    },
    onFinding: (finding) => void said.push({ fingerprint: fingerprintOf(finding), atMs: Math.round(performance.now() - startedMs) }),
  };
}

/** Undefined: the record was made by another command. */
export const saidBeside = (record: string): Said | undefined =>
  existsSync(fileBeside(record)) ? saidShape.parse(JSON.parse(readFileSync(fileBeside(record), 'utf8'))) : undefined;
