import { readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { omit } from 'es-toolkit';
import { parse } from 'yaml';
import { z } from 'zod';
import { mapSteps, splitChat } from '../../../generated-files/write-cluster-file.js';
import { yamlText } from '../../../generated-files/yaml-text.js';
import { LabUsageError } from '../../../support/errors.js';
import type { WrittenSpec } from '../../../topology/spec.js';

export const SPEC_FILE = 'regression.yaml';

const HEADER = `# The requests that regression.test.ts sends, and what it expects. This is an ordinary spec file.
# The lab's providers find their responses in regression.json by the prompt. If you edit a prompt or an expected answer, edit it there too.
`;

/** A spec file takes these fields of a chat without a warning. */
const SPEC_FIELDS = ['messages', 'max_tokens', 'temperature', 'stream', 'tools', 'tool_choice'];
/** A longer field is hard to read as YAML, and may exceed the size limit of a spec file. */
const MAX_FIELD_LENGTH = 20_000;

const fitsSpecFile = (key: string, value: unknown): boolean =>
  SPEC_FIELDS.includes(key) && JSON.stringify(value).length <= MAX_FIELD_LENGTH;

const oneStepSchema = z.looseObject({
  steps: z.tuple([z.looseObject({ as: z.never().optional(), on: z.never().optional() })]),
  cleanup: z.never().optional(),
});

/** People write a spec of one step without the key `steps`. */
function inShortForm(spec: WrittenSpec): WrittenSpec {
  const { data } = oneStepSchema.safeParse(spec);
  return data === undefined ? spec : { ...omit(spec, ['steps']), ...data.steps[0] };
}

/** Returns the text of the spec file, and of the request files that it names, by their names. */
export function specFiles(specs: readonly WrittenSpec[]): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  function asWritten(step: WrittenSpec): WrittenSpec {
    const split = splitChat(step, fitsSpecFile);
    if (split === undefined) return step;
    if (!split.needsFile) return { ...split.step, chat: split.chat };
    const file = `request-${files.size + 1}.${split.format}`;
    files.set(file, `${split.text}\n`);
    return { ...split.step, chat: { file, ...split.chat } };
  }
  const text = yamlText(specs.map((spec) => inShortForm(mapSteps(spec, asWritten))));
  return new Map([[SPEC_FILE, HEADER + text], ...files]);
}

const specsSchema = z.array(z.record(z.string(), z.unknown()), 'it must be a list of specs');
const chatFileSchema = z.looseObject({ file: z.string() });

/**
 * Reads the spec file that `aisbf-check reproduce --config` wrote into a folder, for the option `specs` of `labOnFiles`.
 * @throws {LabUsageError} if it or one of its request files cannot be read
 */
export function readSpecs(folder: string, name: string): readonly WrittenSpec[] {
  const path = join(folder, name);
  function withRequestText(step: WrittenSpec): WrittenSpec {
    const { data } = chatFileSchema.safeParse(step['chat']);
    if (data === undefined) return step;
    const requestFile = { name: basename(data.file), text: readFileSync(join(dirname(path), data.file), 'utf8') };
    return { ...step, chat: omit(data, ['file']), requestFile };
  }
  try {
    return specsSchema.parse(parse(readFileSync(path, 'utf8'))).map((spec) => mapSteps(spec, withRequestText));
  } catch (cause) {
    const why = cause instanceof z.ZodError ? z.prettifyError(cause) : cause instanceof Error ? cause.message : String(cause);
    const message = `Failed to read ${path}: ${why.split('\n')[0]}. Please correct it, or write the test again with reproduce.`;
    throw new LabUsageError(message, { cause });
  }
}
