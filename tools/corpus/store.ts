import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { pack, unpack } from './pack.js';
import type { Expectation, InForce } from './stored.js';
import { readWanted, type Wanted } from './wanted.js';

/**
 * One file of run records in the regression corpus, with the expected diagnosis of each from the YAML file beside it.
 * The corpus has several packs, so that adding a record rewrites only one of them.
 */
export interface Pack {
  readonly name: string;
  readonly records: ReadonlyMap<string, string>;
  readonly expected: ReadonlyMap<string, Expectation>;
  readonly wantedOf?: (record: string) => Wanted | undefined;
}

const PACKED = '.ndjson.br';
const EXPECTED = '.yaml';
const SNAPSHOTS = '.findings.txt';
/** In a file of snapshots, this precedes the name of each record. */
const RECORD_MARK = '#= ';
const HEADER = `# What is true of each record, and what aisbf-check says of it. \`npm run corpus -- --accept\` writes this file.
# faults: what was in force, and the components that it breaks. wrong: where what is said is not true; that may only get less.
# Of two faults one may hide the other: then nobody can name both.
`;

const lines = z.array(z.string()).default([]);
const fileShape = z.record(z.string(), z.strictObject({ faults: lines, fails: z.string().optional(), says: lines, wrong: lines }));

function parseFault(line: string): InForce {
  const [id = '', ...components] = line.split(', ');
  return { id, components };
}

/** Reads the lines of each record's snapshot. A missing file counts as empty, so that `--accept` can create it. */
function readSnapshots(path: string): ReadonlyMap<string, readonly string[]> {
  const sections = existsSync(path) ? `\n${readFileSync(path, 'utf8')}`.split(`\n${RECORD_MARK}`).slice(1) : [];
  return new Map(
    sections.map((section) => {
      const [record = '', ...snapshot] = section.trimEnd().split(/\r?\n/);
      return [record, snapshot];
    }),
  );
}

function readExpected(folder: string, packName: string): ReadonlyMap<string, Expectation> {
  const path = join(folder, `${packName}${EXPECTED}`);
  const snapshots = readSnapshots(join(folder, `${packName}${SNAPSHOTS}`));
  const file = fileShape.safeParse(parse(readFileSync(path, 'utf8')));
  if (!file.success) throw new Error(`Failed to read ${path}: ${z.prettifyError(file.error)}. Please take it from git again.`);
  return new Map(
    Object.entries(file.data).map(([name, { faults, ...said }]) => [
      name,
      { faults: faults.map(parseFault), ...said, snapshot: snapshots.get(name) ?? [] },
    ]),
  );
}

export function readPack(folder: string, name: string): Pack {
  return {
    name,
    records: unpack(readFileSync(join(folder, `${name}${PACKED}`))),
    expected: readExpected(folder, name),
    wantedOf: readWanted(folder, name),
  };
}

export function readPacks(folder: string): readonly Pack[] {
  const names = readdirSync(folder).flatMap((file) => (file.endsWith(PACKED) ? [file.slice(0, -PACKED.length)] : []));
  return names.toSorted().map((name) => readPack(folder, name));
}

export function writeExpected(folder: string, name: string, expected: ReadonlyMap<string, Expectation>): void {
  const sorted = [...expected].toSorted(([a], [b]) => (a < b ? -1 : 1));
  const entries = sorted.map(([record, { faults, fails, says, wrong }]) => {
    const inForce = faults.map(({ id, components }) => [id, ...components].join(', '));
    return [record, { ...(inForce.length > 0 && { faults: inForce }), ...(fails && { fails }), says, ...(wrong.length > 0 && { wrong }) }];
  });
  writeFileSync(join(folder, `${name}${EXPECTED}`), `${HEADER}${stringify(Object.fromEntries(entries), { lineWidth: 0 })}`);
  const sections = sorted.map(([record, { snapshot }]) => `${[RECORD_MARK + record, ...snapshot].join('\n')}\n`);
  writeFileSync(join(folder, `${name}${SNAPSHOTS}`), sections.join('\n'));
}

export function writePack(folder: string, { name, records, expected }: Pack): void {
  writeFileSync(join(folder, `${name}${PACKED}`), pack(records));
  writeExpected(folder, name, expected);
}
