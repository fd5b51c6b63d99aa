import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { escapeRegExp, sum, uniq } from 'es-toolkit';
import { expect } from 'vitest';
import { z } from 'zod';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import type { LabOptions } from '../../packages/lab/src/model/lab-options.js';
import { send } from '../../packages/lab/src/support/send.js';
import { harmLabOptions } from '../../tools/score/harm.js';

/** Two equal clusters, of which only `tested` gets a run. Their cooldowns last as long as those of the release. */
export async function startEqualClusters(options: LabOptions) {
  const { shape, ...others } = harmLabOptions({ engine: 'native', ...options });
  const spec = shape?.spec ?? expect.unreachable();
  const start = () => startLab({ ...others, shape: { spec: { ...spec, nodes: spec.nodes.slice(0, 2) } } });
  const [tested, untouched] = await Promise.all([start(), start()]);
  const both = <T>(action: (lab: Lab) => Promise<T>) => Promise.all([action(tested), action(untouched)]);
  return { tested, both, [Symbol.asyncDispose]: async () => void (await both((lab) => lab.stop())) };
}

export interface Call {
  readonly node: string;
  readonly as: string;
  readonly chat: { readonly model: string };
}

/** Makes every answer say which provider wrote it, and when. */
export function answerAs(lab: Lab, time: 'before' | 'during' | 'after'): Promise<void> {
  const rules = [...lab.spec.providers.map(({ id }) => id), 'alice-home'].flatMap((provider) => {
    const text = `${provider} wrote this ${time} the run`;
    return [
      { when: { provider, contains: 'order 4711' }, toolCall: { name: 'get_order', arguments: { text } } },
      { when: { provider }, text },
    ];
  });
  return lab.upstreams.script(rules);
}

/** Sends an application's calls in order, and returns the status, provider and answer of each. */
export async function answersTo(lab: Lab, calls: readonly Call[]): Promise<readonly string[]> {
  const answers: string[] = [];
  for (const { node, as, chat } of calls) {
    const path = as.endsWith('ops') ? '/api/v1' : `/api/u/${as}`;
    const { status, text } = await send(`${lab.node(node).url}${path}/chat/completions`, { token: lab.token(as), json: chat });
    answers.push(`${chat.model} on ${node}: ${status} ${/[\w-]+ wrote this \w+ the run/.exec(text)?.[0] ?? ''}`);
  }
  return answers;
}

/** The provider that {@link changeConfiguration} gives to alice. */
export const NEW_PROVIDER = 'added-later';

/** Providers give other answers, autoselects choose their second rotation, and alice saves a new provider. */
export async function changeConfiguration(lab: Lab): Promise<void> {
  const table = `${lab.spec.environments.production.schema}.user_providers`;
  await answerAs(lab, 'after');
  for (const { selectionModel, choices } of lab.spec.autoselects)
    await lab.upstreams.select(selectionModel.split('/')[0] ?? '', choices[1] ?? null);
  await lab.mysql.root(
    `INSERT INTO ${table} (user_id, provider_id, config) SELECT user_id, ?, config FROM ${table} WHERE provider_id = 'alice-home'`,
    [NEW_PROVIDER],
  );
}

const REFERENCE = readFileSync(join(import.meta.dirname, '../../docs/reference/requests.md'), 'utf8');
const listedRows = (REFERENCE.split('## Keys and rows that stay')[1] ?? '').matchAll(/^\| (?:Redis|MySQL) \| `(.+?)` \|/gm);

/** The Redis keys and MySQL tables that the reference lists. */
export const LISTED_ADDITIONS = [...listedRows].map(([, name = '']) => name);

/** Returns the entry of the reference that stands for a key, or else the key. */
const listedNameOf = (key: string): string =>
  LISTED_ADDITIONS.find((listed) => new RegExp(`^${listed.split('*').map(escapeRegExp).join('.*')}$`).test(key)) ?? key;

const checksumsSchema = z.array(z.object({ Table: z.string(), Checksum: z.coerce.string() }));

async function storesOf(lab: Lab) {
  const schemas = Object.values(lab.spec.environments).map(({ schema }) => schema);
  const tables = await lab.mysql.root(
    "SELECT CONCAT(table_schema, '.', table_name) AS name FROM information_schema.tables WHERE table_schema IN (?, ?)",
    schemas,
  );
  const checksums = checksumsSchema.parse(await lab.mysql.root(`CHECKSUM TABLE ${tables.map(({ name }) => name).join(', ')}`));
  return {
    keys: new Set(z.array(z.string()).parse(await lab.redis.command('KEYS', '*'))),
    tables: new Map(checksums.map(({ Table, Checksum }) => [Table, Checksum])),
    completions: sum(await Promise.all(lab.spec.providers.map(({ id }) => lab.upstreams.count(id)))),
  };
}

/** Returns the kinds of Redis keys that a run adds, and the tables whose rows it adds or changes. */
export async function additionsOf(lab: Lab, run: () => Promise<void>): Promise<readonly string[]> {
  const before = await storesOf(lab);
  await run();
  const after = await storesOf(lab);
  expect(after.completions, 'the run calls providers').toBeGreaterThan(before.completions);
  expect(
    [...before.keys].filter((key) => !after.keys.has(key)),
    'deleted keys',
  ).toEqual([]);
  const keys = [...after.keys].filter((key) => !before.keys.has(key)).map(listedNameOf);
  const tables = [...after.tables]
    .filter(([name, checksum]) => before.tables.get(name) !== checksum)
    .map(([name]) => name.replace(/.*\./, ''));
  return uniq([...keys, ...tables]);
}
