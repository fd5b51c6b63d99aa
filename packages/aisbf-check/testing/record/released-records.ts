import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { z } from 'zod';
import { currentFindingId } from '../../src/diagnose/policy/finding-aliases.js';
import type { RunRecord } from '../../src/record/events.js';
import { recordOf } from '../../src/record/reader.js';
import type { Document } from '../../src/report/document.js';

const findings = z.array(z.object({ id: z.string(), culprits: z.array(z.object({ factor: z.string(), level: z.string() })) }));
const checks = z.record(z.string(), z.string());
const verdictSchema = z.object({ exitCode: z.number(), findings, checks });

/** The parts of a record's verdict that must stay the same across releases: exit code, findings with their suspects, and results by check id. */
export interface Said {
  readonly exitCode: number;
  readonly findings: readonly string[];
  readonly checks: Readonly<Record<string, string>>;
}

/** Corrects a verdict that was wrong when the record was made. Omitted fields stay as they were. */
const correction = z.object({
  reason: z.string().min(1),
  exitCode: z.number().exactOptional(),
  findings: findings.exactOptional(),
  checks: checks.exactOptional(),
});

export interface ReleasedRecord {
  /** The form is `COMMIT/NAME`. */
  readonly name: string;
  readonly record: RunRecord;
  readonly before: Said;
  /** This is `before` with the corrections applied. */
  readonly expected: Said;
}

interface Found {
  readonly id: string;
  readonly culprits: readonly { readonly factor: string; readonly level: string }[];
}

/** Formats a finding as its current id, followed by its suspects. */
function formatFinding({ id, culprits }: Found): string {
  const suspects = culprits.map(({ factor, level }) => `${factor} ${level}`).sort();
  return [currentFindingId(id), ...suspects].join(', ');
}

const normalizeVerdict = (then: z.infer<typeof verdictSchema>): Said => ({ ...then, findings: then.findings.map(formatFinding).sort() });

export const saidOf = (document: Document): Said => ({
  exitCode: document.exitCode,
  findings: document.findings.map(formatFinding).sort(),
  checks: Object.fromEntries(document.checks.map(({ id, verdict }) => [id, verdict])),
});

const readJson = (path: string): unknown => JSON.parse(readFileSync(path, 'utf8'));

const PACKED = '.ndjson.gz';

/** Reads the events of a gzipped record, one per line. */
const eventsIn = (path: string): readonly unknown[] =>
  gunzipSync(readFileSync(path))
    .toString()
    .split('\n')
    .flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));

/** Reads the run records of earlier releases (`COMMIT/records/NAME.ndjson.gz`), each with the verdict of its release, for compatibility tests. */
export function releasedRecords(folder: string): readonly ReleasedRecord[] {
  return readdirSync(folder).flatMap((commit) => {
    const records = join(folder, commit, 'records');
    if (!existsSync(records)) return [];
    const list = join(folder, commit, 'corrections.json');
    const corrections = z.record(z.string(), correction).parse(existsSync(list) ? readJson(list) : {});
    return readdirSync(records)
      .filter((file) => file.endsWith(PACKED))
      .map((file): ReleasedRecord => {
        const name = file.slice(0, -PACKED.length);
        const original = verdictSchema.parse(readJson(join(records, `${name}.expected.json`)));
        const { reason: _, ...corrected } = corrections[name] ?? { reason: '' };
        const now = { ...original, ...corrected, checks: { ...original.checks, ...corrected.checks } };
        return {
          name: `${commit}/${name}`,
          record: recordOf(eventsIn(join(records, file))),
          before: normalizeVerdict(original),
          expected: normalizeVerdict(now),
        };
      });
  });
}
