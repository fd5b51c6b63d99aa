import { stat } from 'node:fs/promises';
import type { Cluster } from '../../cluster-file/cluster.js';
import { findClusterFile } from '../../cluster-file/find-cluster-file.js';
import { readConfigurationText } from '../../cluster-file/read-text.js';
import { readYaml } from '../../cluster-file/yaml-source.js';
import type { Finding } from '../../model/finding.js';
import { shortPath } from '../output/short-path.js';
import type { Io } from '../process/io.js';

const SECTIONS = ['entry', 'mysql', 'redis'] as const;

/** Where the addresses are set that findings ask to check. Findings hold no line: they are judged from a record, which outlives edits of the file. */
export async function addressLines(
  findings: readonly Pick<Finding, 'firstCheck' | 'likely' | 'waived'>[],
  cluster: Cluster,
  { env, cwd }: Pick<Io, 'env' | 'cwd'>,
): Promise<readonly string[]> {
  const advice = findings
    .flatMap(({ firstCheck, likely = [], waived }) => (waived === null ? [firstCheck, ...likely.map(({ check }) => check)] : []))
    .join('\n');
  const named = SECTIONS.filter((section) => cluster[section] !== undefined && advice.includes(`${section}.url`));
  if (named.length === 0) return [];
  try {
    const file = await findClusterFile({ option: cluster.file, env, cwd });
    // A pipe cannot be read twice.
    if (!(await stat(file)).isFile()) return [];
    const source = readYaml(await readConfigurationText(file));
    return named.map((section) => `${section}.url is set in ${shortPath(file, cwd)}:${source.valueAt([section, 'url']).line}`);
  } catch {
    // The file was removed during the run: the result stands without this hint.
    return [];
  }
}
