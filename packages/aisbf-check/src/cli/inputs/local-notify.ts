import { dirname } from 'node:path';
import { z } from 'zod';
import type { Notify } from '../../cluster-file/cluster.js';
import { sharedLeaves } from '../../cluster-file/configuration-file.js';
import { findFileToTest } from '../../cluster-file/inside-lab.js';
import { readConfigurationText, readTokenText } from '../../cluster-file/read-text.js';
import { DEFAULT_NAME, withLongWebhook } from '../../cluster-file/short-forms.js';
import { idSchema } from '../../cluster-file/value-schemas.js';
import { readYaml } from '../../cluster-file/yaml-source.js';
import type { Io } from '../process/io.js';

export interface LocalNotify {
  readonly file: string;
  readonly name: string;
  readonly notify: Notify;
}

const sectionsOf = (text: string, key: RegExp): readonly string[] => text.split(/^(?=[^\s#}\]])/m).filter((section) => key.test(section));

/** Parses the file. After a syntax error it parses only the lines of the keys `name` and `notify`. */
function readableValue(text: string): unknown {
  const whole = readYaml(text);
  if (!whole.broken) return whole.value;
  return Object.assign({}, ...sectionsOf(text, /^(name|notify) *:/).map((section) => readYaml(section).value));
}

export interface LocalName {
  readonly name: string;
  /** True if the file has no `name`. */
  readonly isDefault: boolean;
}

/** Reads the name in the local cluster file, whatever mistakes the rest of it has. Returns undefined if that cannot be read. */
export async function nameHere({ env, cwd }: Pick<Io, 'env' | 'cwd'>, option?: string): Promise<LocalName | undefined> {
  try {
    const text = await readConfigurationText(await findFileToTest({ option, env, cwd }));
    const { name } = z.object({ name: idSchema.optional() }).parse(readableValue(text));
    // A file in JSON has no sections, so a syntax error hides its name.
    const isHidden = name === undefined && readYaml(text).broken && (sectionsOf(text, /^name *:/).length > 0 || /^\s*\{/.test(text));
    return isHidden ? undefined : { name: name ?? DEFAULT_NAME, isDefault: name === undefined };
  } catch {
    // The run reports the mistakes of the file.
    return undefined;
  }
}

/** Reads whom the local cluster file notifies, whatever mistakes the rest of it has. Returns undefined if that cannot be read. */
export async function notifyHere({ env, cwd }: Pick<Io, 'env' | 'cwd'>, option?: string): Promise<LocalNotify | undefined> {
  try {
    const file = await findFileToTest({ option, env, cwd });
    const { notify } = sharedLeaves({ env, folder: dirname(file), readFile: readTokenText });
    const value = withLongWebhook(readableValue(await readConfigurationText(file)));
    return { file, ...z.object({ name: z.string().catch(DEFAULT_NAME), notify }).parse(value) };
  } catch {
    // The run reports the mistakes of the file.
    return undefined;
  }
}
