import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { mapValues, omit, pickBy } from 'es-toolkit';
import { z } from 'zod';
import type { WrittenSpec } from '../topology/spec.js';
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
/** A step whose request file was read already, because a lab's cluster file may name only files beside it. */
const loadedStepSchema = z.object({ chat: z.looseObject({}), requestFile: z.object({ name: z.string(), text: z.string() }) });
const stepsSchema = z.array(z.record(z.string(), z.unknown()));

/** Only a curl command can give a chat its own path. */
function curlCommand({ path, headers }: z.output<typeof curlSchema>, body: string): string {
  const options = Object.entries({ 'content-type': '', ...headers }).flatMap(([name, value]) => ['-H', `${name}: ${value}`]);
  return `curl ${[...options, '--data-raw', body, `http://lab${path}`].map(shellQuote).join(' ')}`;
}

/** Applies a function to each step of a spec. A spec without `steps` is its own step. */
export function mapSteps(spec: WrittenSpec, change: (step: WrittenSpec) => WrittenSpec): WrittenSpec {
  const changeAll = (value: unknown): unknown => stepsSchema.safeParse(value).data?.map(change) ?? value;
  const changed = mapValues(spec, (value, key) => (key === 'steps' || key === 'cleanup' ? changeAll(value) : value));
  return 'steps' in spec ? changed : change(changed);
}

/** A recorded chat, divided between its step and a request file. */
export interface SplitChat {
  readonly step: WrittenSpec;
  /** The fields that stay in the step. */
  readonly chat: Readonly<Record<string, unknown>>;
  readonly format: 'json' | 'curl';
  readonly text: string;
  /** A request needs no file if the file would only repeat the model. */
  readonly needsFile: boolean;
}

/** Returns undefined if the step is no recorded chat. */
export function splitChat(step: WrittenSpec, staysInStep?: (key: string, value: unknown) => boolean): SplitChat | undefined {
  const { data } = chatStepSchema.safeParse(step);
  if (data === undefined) return undefined;
  const { curl } = data;
  const { model, ...fields } = data.chat;
  // Variables are not filled in within a request file.
  const hasVariable = (value: unknown): boolean => VARIABLE.test(JSON.stringify(value));
  const inline = pickBy(fields, (value, key) => hasVariable(value) || staysInStep?.(String(key), value) === true);
  const inFile = omit(fields, Object.keys(inline));
  const body = JSON.stringify({ ...inFile, model: curl?.model ?? model });
  return {
    step: omit(step, ['curl']),
    chat: { ...((curl?.model === undefined || hasVariable(model)) && { model }), ...inline },
    format: curl === undefined ? 'json' : 'curl',
    text: (curl === undefined ? body : curlCommand(curl, body)).replaceAll('{{lbraces}}', '{{'),
    needsFile: curl !== undefined || Object.keys(inFile).length > 0,
  };
}

/**
 * Writes a lab's cluster file, with the recorded chats in files beside it. A logged request may be larger than a cluster file, and may
 * have fields and characters that YAML would reject or change.
 */
export async function writeClusterFile(path: string, cluster: { readonly specs?: readonly WrittenSpec[] | undefined }): Promise<void> {
  const requests = new Map<string, string>();
  function withFile({ step, chat, format, text }: Omit<SplitChat, 'needsFile'>): WrittenSpec {
    const file = `recorded-request-${requests.size + 1}.${format}`;
    requests.set(file, text);
    return { ...step, chat: { ...chat, file } };
  }
  function withRequestFile(step: WrittenSpec): WrittenSpec {
    const { data } = loadedStepSchema.safeParse(step);
    if (data !== undefined) {
      const { name, text } = data.requestFile;
      return withFile({ step: omit(step, ['requestFile']), chat: data.chat, format: name.endsWith('.json') ? 'json' : 'curl', text });
    }
    const split = splitChat(step);
    return split === undefined ? step : withFile(split);
  }
  const specs = cluster.specs?.map((spec) => mapSteps(spec, withRequestFile));
  for (const [file, text] of requests) await writeFile(join(dirname(path), file), text, OWNER_ONLY);
  await writeFile(path, yamlText({ ...cluster, specs }), OWNER_ONLY);
}
