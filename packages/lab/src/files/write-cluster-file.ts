import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { mapValues, omit, pickBy } from 'es-toolkit';
import { z } from 'zod';
import type { WrittenSpec } from '../spec/spec.js';
import { yamlText } from './yaml-text.js';

const OWNER_ONLY = { mode: 0o600 };
/** A spec writes literal braces as `{{lbraces}}`. */
const VARIABLE = /\{\{\s*(?!lbraces\b)[A-Za-z_]\w*\s*\}\}/;

const chatStepSchema = z.looseObject({ chat: z.looseObject({ messages: z.array(z.unknown()), file: z.never().optional() }) });

/**
 * Writes a lab's cluster file, with the recorded chats in files beside it. A logged request may be larger than a cluster file, and may
 * have fields and characters that YAML would reject or change.
 */
export async function writeClusterFile(path: string, cluster: { readonly specs?: readonly WrittenSpec[] | undefined }): Promise<void> {
  const requests = new Map<string, string>();
  function withRequestFile(step: unknown): unknown {
    const { data } = chatStepSchema.safeParse(step);
    if (data === undefined) return step;
    // Variables are not filled in within a request file.
    const inline = pickBy(data.chat, (value, key) => key === 'model' || VARIABLE.test(JSON.stringify(value)));
    const request = { ...omit(data.chat, Object.keys(inline)), model: data.chat['model'] };
    const file = `recorded-request-${requests.size + 1}.json`;
    requests.set(file, JSON.stringify(request).replaceAll('{{lbraces}}', '{{'));
    return { ...data, chat: { ...inline, file } };
  }
  const specs = cluster.specs?.map((spec) =>
    mapValues(spec, (value, key) => (key === 'steps' && Array.isArray(value) ? value.map(withRequestFile) : value)),
  );
  for (const [file, text] of requests) await writeFile(join(dirname(path), file), text, OWNER_ONLY);
  await writeFile(path, yamlText({ ...cluster, specs }), OWNER_ONLY);
}
