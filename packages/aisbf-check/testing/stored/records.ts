import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { memoize, once } from 'es-toolkit';
import { eventsIn, unpack } from '../../../../tools/corpus/pack.js';
import type { RunRecord } from '../../src/record/events.js';
import { recordOf } from '../../src/record/reader.js';

const CORPUS = fileURLToPath(new URL('../../../../fixtures/corpus', import.meta.url));

/** Maps the name of each record to its pack (a compressed file of records). The YAML file beside each pack lists the names. */
const packs = once(
  (): ReadonlyMap<string, string> =>
    new Map(
      readdirSync(CORPUS)
        .flatMap((file) => /^([\w.-]+)(?<!\.wanted)\.yaml$/.exec(file)?.[1] ?? [])
        .flatMap((pack) =>
          [...readFileSync(join(CORPUS, `${pack}.yaml`), 'utf8').matchAll(/^([^\s#].*):$/gm)].map(([, name = '']) => [name, pack] as const),
        ),
    ),
);

const textsOf = memoize((pack: string) => unpack(readFileSync(join(CORPUS, `${pack}.ndjson.br`))));

/** Returns a run record as its file had it. */
export function storedText(name: string): string {
  const pack = packs().get(name);
  const text = pack === undefined ? undefined : textsOf(pack).get(name);
  if (text === undefined)
    throw new Error(`Failed to read ${name}: there is no such record. Please take a name from fixtures/corpus/*.yaml.`);
  return text;
}

/** Loads a run record by its name in `fixtures/corpus/*.yaml`. Each is a run against a local test cluster (a lab) with the named fault. */
export const stored = memoize((name: string): RunRecord => recordOf(eventsIn(storedText(name))));

/** Loads the run of the current probes against a healthy lab. Its components have the names in `docs/reference/faults.md`. `npm run update -- healthy-record` records it. */
export const healthy = (): RunRecord => stored('healthy-lab');

/** Loads a compressed record of `fixtures/records`, which is a run on released nodes. */
export function storedIncident(name: string): RunRecord {
  const file = new URL(`../../../../fixtures/records/${name}.ndjson.gz`, import.meta.url);
  return recordOf(eventsIn(gunzipSync(readFileSync(file)).toString()));
}
