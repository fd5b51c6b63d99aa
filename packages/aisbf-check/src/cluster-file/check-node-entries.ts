import { z } from 'zod';
import { missingValueError, type ValidationError } from './zod-problems.js';

const KEYS_OF_ONE_NODE = ['drain', 'mysqlHost', 'upstream'];

const entriesSchema = z.object({ nodes: z.array(z.record(z.string(), z.unknown()).nullable().catch(null)) });

type WrittenEntry = Readonly<Record<string, unknown>>;

function checkEntry(entry: WrittenEntry, index: number, ids: readonly unknown[]): readonly ValidationError[] {
  const atKey = (key: string, message: string): readonly ValidationError[] =>
    key in entry ? [{ path: ['nodes', index, key], at: 'key', message }] : [];
  if (!('dns' in entry)) {
    const missingUrl = 'url' in entry ? [] : [missingValueError(['nodes', index, 'url'], 'add a string')];
    return [...missingUrl, ...atKey('count', 'url is one node; write dns in its place for a name with several addresses')];
  }
  const prefix = `${entry['id']}-`;
  const takenId = ids.find((id) => typeof id === 'string' && id.startsWith(prefix) && /^\d+$/.test(id.slice(prefix.length)));
  return [
    ...atKey('url', 'cannot be combined with dns; remove one of them'),
    ...KEYS_OF_ONE_NODE.flatMap((key) => atKey(key, 'applies to one node; list that node with id and url beside this entry')),
    ...(takenId === undefined
      ? []
      : atKey('dns', `its nodes are named ${prefix}1, ${prefix}2 ..., but ${takenId} is taken; set another id`)),
  ];
}

/** It also runs on a file with other mistakes, and leaves an item that is no map to the schema. */
export function checkNodeEntries(file: unknown): readonly ValidationError[] {
  const entries = entriesSchema.safeParse(file, { jitless: true }).data?.nodes ?? [];
  const ids = entries.map((entry) => entry?.['id']);
  return entries.flatMap((entry, index) => (entry === null ? [] : checkEntry(entry, index, ids)));
}
