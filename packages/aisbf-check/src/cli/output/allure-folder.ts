import { access, constants, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { makeFolder } from '../../record/make-folder.js';
import { allureEnvironment, allureRun } from '../../report/allure/run-view.js';
import type { Assessment } from '../../report/assessment.js';
import { OutputError } from '../../run/exit-codes.js';

/** The names of the files that Allure writes. The first two kinds begin with a UUID. No other file in the folder may be removed. */
const ALLURE_FILE_PATTERNS = [
  /^[0-9a-f-]{36}-(result|container|globals)\.json$/,
  /^[0-9a-f-]{36}-attachment(\.[a-z0-9]+)?$/,
  /^environment\.properties$/,
];

const isAllureFile = (name: string): boolean => ALLURE_FILE_PATTERNS.some((pattern) => pattern.test(name));

export const allureWriteError = (folder: string, cause: unknown): OutputError => {
  const why = cause instanceof Error ? cause.message : String(cause);
  return new OutputError(`Failed to write Allure results to ${folder}: ${why}. Please name a folder that can be written (--allure DIR).`, {
    cause,
  });
};

/** @throws {OutputError} if it cannot be created or written */
export async function checkAllureFolder(folder: string): Promise<void> {
  try {
    makeFolder(folder);
    await access(folder, constants.W_OK);
    await readdir(folder);
  } catch (cause) {
    throw allureWriteError(folder, cause);
  }
}

/**
 * Removes the results of an earlier run, which Allure would show as retries of this one. Allure's own history keeps earlier outcomes.
 * @throws {OutputError} if the folder cannot be written
 */
export async function clearAllure(folder: string): Promise<void> {
  try {
    makeFolder(folder);
    const oldFiles = (await readdir(folder)).filter(isAllureFile);
    await Promise.all(oldFiles.map((name) => rm(join(folder, name), { force: true })));
  } catch (cause) {
    throw allureWriteError(folder, cause);
  }
}

export const ALLURE_EXTENSIONS: Readonly<Record<string, string>> = { 'text/plain': '.txt', 'application/json': '.json' };

export async function writeAllureRun(folder: string, { view, document }: Assessment): Promise<void> {
  const { errors, attachments } = allureRun(view, document);
  const { FileSystemWriter, ReporterRuntime } = await import('allure-js-commons/sdk/reporter');
  try {
    const runtime = new ReporterRuntime({
      writer: new FileSystemWriter({ resultsDir: folder }),
      environmentInfo: allureEnvironment(view, document),
    });
    runtime.writeEnvironmentInfo();
    for (const data of errors) runtime.applyGlobalRuntimeMessages([{ type: 'global_error', data }]);
    for (const { name, type, content } of attachments) {
      const data = { name, content, encoding: 'utf8' as const, contentType: type, fileExtension: ALLURE_EXTENSIONS[type] ?? '' };
      runtime.applyGlobalRuntimeMessages([{ type: 'global_attachment_content', data }]);
    }
  } catch (cause) {
    throw allureWriteError(folder, cause);
  }
}
