import { stat } from 'node:fs/promises';
import type { Cluster } from '../../cluster-file/cluster.js';
import { findClusterFile } from '../../cluster-file/find-cluster-file.js';
import { readConfigurationText } from '../../cluster-file/read-text.js';
import { readYaml } from '../../cluster-file/yaml-source.js';
import type { Finding } from '../../model/finding.js';
import { shortPath } from '../output/short-path.js';
import type { Io } from '../process/io.js';

const SECTIONS = ['entry', 'mysql', 'redis'] as const;

/**
 * Returns a line such as `mysql.url is set in aisbf-check.yaml:12` for each address that the advice of a finding mentions.
 * The line numbers are looked up now and are not stored in the findings, because the cluster file may be edited after a run.
 */
export async function addressLines(
  findings: readonly Pick<Finding, 'firstCheck' | 'likely' | 'waived'>[],
  cluster: Cluster,
  { env, cwd }: Pick<Io, 'env' | 'cwd'>,
): Promise<readonly string[]> {
  const advice = findings
    .filter(({ waived }) => waived === null)
    .flatMap(({ firstCheck, likely = [] }) => [firstCheck, ...likely.map(({ check }) => check)])
    .join('\n');
  const mentioned = SECTIONS.filter((section) => cluster[section] !== undefined && advice.includes(`${section}.url`));
  if (mentioned.length === 0) return [];
  try {
    const file = await findClusterFile({ option: cluster.file, env, cwd });
    // A pipe cannot be read twice.
    if (!(await stat(file)).isFile()) return [];
    const source = readYaml(await readConfigurationText(file));
    return mentioned.map((section) => `${section}.url is set in ${shortPath(file, cwd)}:${source.valueAt([section, 'url']).line}`);
  } catch {
    // The file was removed during the run. The report is complete without this hint.
    return [];
  }
}
