import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { mapValues, omit, pickBy } from 'es-toolkit';
import { z } from 'zod';
import type { WrittenSpec } from '../spec/spec.js';
import { shellQuote } from './shell-quote.js';
import { yamlText } from './yaml-text.js';

const OWNER_ONLY = { mode: 0o600 };
/** A spec writes literal braces as `{{lbraces}}`. */
const VARIABLE = /\{\{\s*(?!lbraces\b)[A-Za-z_]\w*\s*\}\}/;

const curlSchema = z.object({ path: z.string(), headers: z.record(z.string(), z.string()).default({}), model: z.string().optional() });
const chatStepSchema = z.looseObject({
  chat: z.looseObject({ messages: z.array(z.unknown()), file: z.never().optional() }),
  curl: curlSchema.optional(),
});

/** Only a curl command can give a chat its own path and headers. */
function curlCommand({ path, headers }: z.output<typeof curlSchema>, body: string): string {
  const options = Object.entries({ 'content-type': '', ...headers }).flatMap(([name, value]) => ['-H', `${name}: ${value}`]);
  return `curl ${[...options, '--data-raw', body, `http://lab${path}`].map(shellQuote).join(' ')}`;
}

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
    const inline = pickBy(
      data.chat,
      (value, key) => (key === 'model' && data.curl?.model === undefined) || VARIABLE.test(JSON.stringify(value)),
    );
    const request = { ...omit(data.chat, Object.keys(inline)), model: data.curl?.model ?? data.chat['model'] };
    const file = `recorded-request-${requests.size + 1}.${data.curl === undefined ? 'json' : 'curl'}`;
    const body = JSON.stringify(request);
    requests.set(file, (data.curl === undefined ? body : curlCommand(data.curl, body)).replaceAll('{{lbraces}}', '{{'));
    return { ...omit(data, ['curl']), chat: { ...inline, file } };
  }
  const specs = cluster.specs?.map((spec) =>
    mapValues(spec, (value, key) => (key === 'steps' && Array.isArray(value) ? value.map(withRequestFile) : value)),
  );
  for (const [file, text] of requests) await writeFile(join(dirname(path), file), text, OWNER_ONLY);
  await writeFile(path, yamlText({ ...cluster, specs }), OWNER_ONLY);
}
