import { randomUUID } from 'node:crypto';
import type { Attachment } from 'allure-js-commons';
import type { Check } from '../../checks/core/check.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { allureAttachments, allureCase } from '../../report/allure/allure-case.js';
import type { AllureAttachment } from '../../report/allure/responses.js';
import type { Assessment } from '../../report/assessment.js';
import { ALLURE_EXTENSIONS, clearAllure, failedToWrite, writeAllureRun } from './allure-folder.js';

/**
 * Writes the Allure results of an assessed run: one for each test case, and what the run as a whole came to. Those of the run before are
 * removed.
 * @param checks those that the run was judged by
 * @throws {OutputError} where the folder cannot be written
 */
export async function writeAllureResults(folder: string, assessment: Assessment, checks: readonly Check[]): Promise<void> {
  const { createTestResult, FileSystemWriter } = await import('allure-js-commons/sdk/reporter');
  await clearAllure(folder);
  const files = new FileSystemWriter({ resultsDir: folder });
  const input = { ...assessment, checks, record: assessment.document.record };
  const attached = ({ name, type, content }: AllureAttachment): Attachment => {
    const source = `${randomUUID()}-attachment${ALLURE_EXTENSIONS[type] ?? ''}`;
    files.writeAttachment(source, Buffer.from(content));
    return { name, type, source };
  };
  try {
    for (const judged of assessment.view.cells) {
      const own = allureCase(judged, input);
      if (own === undefined) continue;
      const { status, message, trace, flaky, ...more } = own;
      const result = createTestResult(randomUUID());
      Object.assign(result, {
        ...more,
        stage: 'finished',
        fullName: own.testCaseId,
        status,
        statusDetails: { ...omitUndefined({ message, trace }), flaky },
        parameters: own.parameters.map((parameter) => ({ ...parameter, excluded: true })),
        attachments: allureAttachments(judged, input).map(attached),
      });
      files.writeResult(result);
    }
  } catch (cause) {
    throw failedToWrite(folder, cause);
  }
  await writeAllureRun(folder, assessment);
}
