import { dirname } from 'node:path';
import { z } from 'zod';
import type { Notify } from '../../cluster-file/cluster.js';
import { sharedLeaves } from '../../cluster-file/configuration-file.js';
import { findClusterFile } from '../../cluster-file/find-cluster-file.js';
import { readConfigurationText, readTokenText } from '../../cluster-file/read-text.js';
import { DEFAULT_NAME, withLongWebhook } from '../../cluster-file/short-forms.js';
import { readYaml } from '../../cluster-file/yaml-source.js';
import type { Io } from '../process/io.js';

export interface LocalNotify {
  readonly file: string;
  readonly name: string;
  readonly notify: Notify;
}

/** Parses the file. After a syntax error it parses only the lines of the keys `name` and `notify`. */
function readableValue(text: string): unknown {
  const whole = readYaml(text);
  if (!whole.broken) return whole.value;
  const sections = text.split(/^(?=[^\s#}\]])/m).filter((section) => /^(name|notify) *:/.test(section));
  return Object.assign({}, ...sections.map((section) => readYaml(section).value));
}

/** Reads whom the local cluster file notifies, whatever mistakes the rest of it has. Returns undefined if that cannot be read. */
export async function notifyHere({ env, cwd }: Pick<Io, 'env' | 'cwd'>, option?: string): Promise<LocalNotify | undefined> {
  try {
    const file = await findClusterFile({ option, env, cwd });
    const { notify } = sharedLeaves({ env, folder: dirname(file), readFile: readTokenText });
    const value = withLongWebhook(readableValue(await readConfigurationText(file)));
    return { file, ...z.object({ name: z.string().catch(DEFAULT_NAME), notify }).parse(value) };
  } catch {
    // The run reports the mistakes of the file.
    return undefined;
  }
}
