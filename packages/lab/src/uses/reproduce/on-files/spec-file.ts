import { omit } from 'es-toolkit';
import { z } from 'zod';
import { mapSteps, splitChat } from '../../../generated-files/write-cluster-file.js';
import { yamlText } from '../../../generated-files/yaml-text.js';
import type { WrittenSpec } from '../../../topology/spec.js';

export const SPEC_FILE = 'regression.yaml';

const HEADER = `# The requests that regression.test.ts sends, and what it expects. This is an ordinary spec file.
# The lab's providers find their responses in regression.json by the prompt. If you edit a prompt or an expected answer, edit it there too.
# If you add a spec, add its name to the list "tested" in regression.test.ts.
`;

/** A spec file takes these fields of a chat, and `max_tokens`, without a warning. */
const SPEC_FIELDS = ['messages', 'temperature', 'stream', 'tools', 'tool_choice'];
/** A longer field is hard to read as YAML, and may exceed the size limit of a spec file. */
const MAX_FIELD_LENGTH = 20_000;

function fitsSpecFile(key: string, value: unknown): boolean {
  // Only a logged request may have a limit such as -1 or "512".
  if (key === 'max_tokens') return z.int().positive().safeParse(value).success;
  return SPEC_FIELDS.includes(key) && JSON.stringify(value).length <= MAX_FIELD_LENGTH;
}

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
