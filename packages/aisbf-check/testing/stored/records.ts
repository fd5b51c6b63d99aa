import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { memoize, once } from 'es-toolkit';
import { eventsIn, unpack } from '../../../../tools/corpus/pack.js';
import type { RunRecord } from '../../src/record/events.js';
import { recordOf } from '../../src/record/reader.js';

const CORPUS = fileURLToPath(new URL('../../../../fixtures/corpus', import.meta.url));

/** The pack of each record, from the pages beside the packs. */
const packs = once(
  (): ReadonlyMap<string, string> =>
    new Map(
      readdirSync(CORPUS)
        .flatMap((file) => /^([\w-]+)\.yaml$/.exec(file)?.[1] ?? [])
        .flatMap((pack) =>
          [...readFileSync(join(CORPUS, `${pack}.yaml`), 'utf8').matchAll(/^([^\s#].*):$/gm)].map(([, name = '']) => [name, pack] as const),
        ),
    ),
);

const textsOf = memoize((pack: string) => unpack(readFileSync(join(CORPUS, `${pack}.ndjson.br`))));

/** The record of that name in `fixtures/corpus/*.yaml`: a run against a lab, with the fault that the name says. */
export const stored = memoize((name: string): RunRecord => {
  const pack = packs().get(name);
  const text = pack === undefined ? undefined : textsOf(pack).get(name);
  if (text === undefined)
    throw new Error(`Failed to read ${name}: there is no such record. Please take a name from fixtures/corpus/*.yaml.`);
  return recordOf(eventsIn(text));
});

/** Today's probes on a healthy lab, under the names of `docs/faults.md`. `npm run update -- healthy-record` records it. */
export const healthy = (): RunRecord => stored('healthy-lab');
