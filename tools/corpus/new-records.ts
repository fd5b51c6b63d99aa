import { readdirSync, readFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { z } from 'zod';
import { componentsOf } from '../score/judge-component.js';
import type { InForce, StoredRecord } from './stored.js';
import type { Wanted } from './wanted.js';

const faultShape = z.object({
  id: z.string(),
  expected: z.object({ layer: z.string().nullable(), culprits: z.array(z.object({ factor: z.string(), level: z.string() })) }),
});
/** This is the format that `node tools/run.mjs score --records` writes. It is a list if several faults were injected. */
const expectedShape = z.union([z.array(faultShape), faultShape.transform((fault) => [fault])]);

const ENDING = /\.ndjson(\.gz)?$/;
const HEALTHY = /^healthy\b/;

export function faultsOf(folder: string, name: string, files: readonly string[]): readonly InForce[] {
  const file = `${name}.expected.json`;
  if (files.includes(file)) {
    const faults = expectedShape.parse(JSON.parse(readFileSync(join(folder, file), 'utf8')));
    return faults.map(({ id, expected: { culprits, layer } }) => ({ id, components: componentsOf(culprits, layer) }));
  }
  if (HEALTHY.test(name)) return [];
  throw new Error(`Failed to add ${name}: nothing says what was wrong with its cluster. Please put ${file} beside it.`);
}

const faultsIn = (id: string, { findings }: Wanted): readonly InForce[] =>
  findings.filter(({ optional }) => !optional).map(({ component: [names = ''] }) => ({ id, components: names.split(' and ') }));

const startShape = z.looseObject({ type: z.literal('run-started'), cluster: z.looseObject({ file: z.string().optional() }) });

/** Certificate authorities, token files and specs of a lab have paths below this folder. */
const LAB_FOLDER = /[^"{]*\/aisbf-lab-[^/"]+\//g;

/** Removes the paths of the cluster file and the lab from a record. They are private to this machine, and do not affect the diagnosis. */
function withoutFile(line: string): string {
  if (!line.startsWith('{"type":"run-started"')) return line;
  const { cluster, ...started } = startShape.parse(JSON.parse(line));
  const { file: _, ...rest } = cluster;
  return JSON.stringify({ ...started, cluster: rest }).replaceAll(LAB_FOLDER, '/lab/');
}

function readText(path: string): string {
  const bytes = readFileSync(path);
  const text = (path.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString().split('\n').map(withoutFile).join('\n');
  const found = [process.cwd(), homedir(), tmpdir()].find((folder) => text.includes(`${folder}/`));
  if (found === undefined) return text;
  throw new Error(`Failed to add ${path}: it holds a path of this machine, below ${found}. Please leave this record out.`);
}

/** Reads new run records for the regression corpus from a folder. `score --records` writes them, as do tests with AISBF_CHECK_RECORDS. */
export function recordsIn(folder: string, wantedOf: (record: string) => Wanted | undefined): readonly StoredRecord[] {
  const files = readdirSync(folder);
  const records = files.filter((file) => ENDING.test(file));
  if (records.length === 0) throw new Error(`Failed to add records: ${folder} holds none. Please name a folder with *.ndjson files.`);
  return records.map((file) => {
    const name = file.replace(ENDING, '');
    const wanted = wantedOf(name);
    const faults = wanted === undefined ? faultsOf(folder, name, files) : faultsIn(name, wanted);
    return { name, text: readText(join(folder, file)), faults, wanted };
  });
}
