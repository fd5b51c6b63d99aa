import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';

const anyOf = <T extends z.ZodType>(value: T) => z.preprocess((given) => (Array.isArray(given) ? given : [given]), z.array(value));
const pattern = z.string().transform((source) => new RegExp(source, 'i'));

const findingShape = z.strictObject({
  component: anyOf(z.string()),
  layer: anyOf(z.string()).optional(),
  fix: anyOf(z.string()).optional(),
  severity: anyOf(z.string()).default(['error', 'critical']),
  says: pattern.optional(),
  first: pattern.optional(),
  optional: z.boolean().default(false),
});

export const wantedShape = z.strictObject({
  exit: anyOf(z.number()),
  findings: z.array(findingShape).default([]),
  never: pattern.optional(),
  neverFirst: pattern.optional(),
  notCovered: pattern.optional(),
});

/** The report that an operator expects for a stored run record. It is model-labelled, and was written before the run was recorded. */
export type Wanted = z.output<typeof wantedShape>;
export type WantedFinding = Wanted['findings'][number];

/** Reads the expectations for a pack (a file of records) from `PACK.wanted.yaml`, if it exists. A record `NAME@anything` uses the entry NAME. */
export function readWanted(folder: string, pack: string): (record: string) => Wanted | undefined {
  const path = join(folder, `${pack}.wanted.yaml`);
  const file = z.record(z.string(), wantedShape).safeParse(existsSync(path) ? parse(readFileSync(path, 'utf8')) : {});
  if (!file.success) throw new Error(`Failed to read ${path}: ${z.prettifyError(file.error)}. Please correct that field.`);
  return (record) => file.data[record.replace(/@.*/, '')];
}
