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
const said = z.object({ exitCode: z.number(), findings, checks });

/** What is said of a record, as far as it must never change: the results of checks by their ids, findings with their suspects in words. */
export interface Said {
  readonly exitCode: number;
  readonly findings: readonly string[];
  readonly checks: Readonly<Record<string, string>>;
}

/** A result that was wrong when the record was made. What is left out is as it was. */
const correction = z.object({
  reason: z.string().min(1),
  exitCode: z.number().exactOptional(),
  findings: findings.exactOptional(),
  checks: checks.exactOptional(),
});

export interface ReleasedRecord {
  /** Commit and name. */
  readonly name: string;
  readonly record: RunRecord;
  readonly before: Said;
  /** `before`, with what was corrected since. */
  readonly expected: Said;
}

interface Found {
  readonly id: string;
  readonly culprits: readonly { readonly factor: string; readonly level: string }[];
}

/** A finding by the id that it has now, with its suspects. */
function inWords({ id, culprits }: Found): string {
  const suspects = culprits.map(({ factor, level }) => `${factor} ${level}`).sort();
  return [currentFindingId(id), ...suspects].join(', ');
}

const saidThen = (then: z.infer<typeof said>): Said => ({ ...then, findings: then.findings.map(inWords).sort() });

export const saidOf = (document: Document): Said => ({
  exitCode: document.exitCode,
  findings: document.findings.map(inWords).sort(),
  checks: Object.fromEntries(document.checks.map(({ id, verdict }) => [id, verdict])),
});

const readJson = (path: string): unknown => JSON.parse(readFileSync(path, 'utf8'));

const PACKED = '.ndjson.gz';

/** A packed record, as events of one line each. */
const eventsIn = (path: string): readonly unknown[] =>
  gunzipSync(readFileSync(path))
    .toString()
    .split('\n')
    .flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));

/** Records that released commits wrote, `COMMIT/records/NAME.ndjson.gz` in the folder, each with what that commit said of it. */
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
        const then = said.parse(readJson(join(records, `${name}.expected.json`)));
        const { reason: _, ...corrected } = corrections[name] ?? { reason: '' };
        const now = { ...then, ...corrected, checks: { ...then.checks, ...corrected.checks } };
        return {
          name: `${commit}/${name}`,
          record: recordOf(eventsIn(join(records, file))),
          before: saidThen(then),
          expected: saidThen(now),
        };
      });
  });
}
