import { dirname, isAbsolute, resolve } from 'node:path';
import { readConfigurationText, whyUnreadable } from '../../cluster-file/read-text.js';
import { displayPath } from '../../model/paths.js';
import { UsageError } from '../../run/exit-codes.js';
import { type InitAnswers, isHttps } from './answers.js';

async function assertCertificateFile(file: string, cwd: string): Promise<void> {
  if (/\.ya?ml$/.test(file))
    throw new UsageError(
      `Failed to read --ca: ${file} is no certificate. Please name the cluster file first, as in aisbf-check init ${file} --ca FILE...`,
    );
  const text = await readConfigurationText(resolve(cwd, file)).catch((cause: unknown) => {
    throw new UsageError(`Failed to read --ca ${file}: ${whyUnreadable(cause)}. Please name a readable file.`, { cause });
  });
  if (!/-----BEGIN (TRUSTED )?CERTIFICATE-----/.test(text))
    throw new UsageError(
      `Failed to read --ca ${file}: it holds no certificate in PEM format. Please name one that does, such as cert.pem.`,
    );
}

/**
 * Validates the certificate files of `init --ca`, and returns the paths to write into the cluster file.
 * An absolute path is kept. Any other path is made relative to the cluster file's folder.
 * @throws {UsageError} if a file holds no certificate
 */
export async function readCaFiles(files: readonly string[], clusterFile: string, cwd: string): Promise<readonly string[]> {
  for (const file of files) await assertCertificateFile(file, cwd);
  const fromClusterFolder = (file: string): string => displayPath(resolve(cwd, file), dirname(clusterFile));
  return files.map((file) => (isAbsolute(file) ? file : fromClusterFolder(file)));
}

/**
 * Assigns the single file of `--ca` to every https address.
 * This is for `init --from-env`, which does not contact the nodes and so cannot find out which file fits which node.
 * @throws {UsageError} if there are several files
 */
export function withCaFile(answers: InitAnswers, [ca, ...extraFiles]: readonly string[]): InitAnswers {
  if (extraFiles.length > 0)
    throw new UsageError(
      'Failed to read --ca: --from-env sends nothing, so it cannot tell which file fits which node. Please give one file, or use --from.',
    );
  if (ca === undefined) return answers;
  const { nodes } = answers;
  const urls = nodes.map(({ url }) => url);
  if (answers.entry !== undefined) urls.push(answers.entry.url);
  return { ...answers, tls: Object.fromEntries(urls.filter(isHttps).map((url) => [url, { ca }])) };
}
