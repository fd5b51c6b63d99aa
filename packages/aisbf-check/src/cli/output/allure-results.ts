import { randomUUID } from 'node:crypto';
import type { Attachment } from 'allure-js-commons';
import type { Check } from '../../engine/check.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { type AllureCase, allureAttachments, allureCase, allureGap } from '../../report/allure/allure-case.js';
import type { AllureAttachment } from '../../report/allure/responses.js';
import type { Assessment } from '../../report/assessment.js';
import { ALLURE_EXTENSIONS, allureWriteError, clearAllure, writeAllureRun } from './allure-folder.js';

/** @throws {OutputError} if the folder cannot be written */
export async function writeAllureResults(folder: string, assessment: Assessment, checks: readonly Check[]): Promise<void> {
  const { createStepResult, createTestResult, FileSystemWriter } = await import('allure-js-commons/sdk/reporter');
  await clearAllure(folder);
  const writer = new FileSystemWriter({ resultsDir: folder });
  const input = { ...assessment, checks, record: assessment.document.record, differences: assessment.document.differences };
  const writeAttachment = ({ name, type, content }: AllureAttachment): Attachment => {
    const source = `${randomUUID()}-attachment${ALLURE_EXTENSIONS[type] ?? ''}`;
    writer.writeAttachment(source, Buffer.from(content));
    return { name, type, source };
  };
  function writeResult(allureFields: AllureCase, attachments: readonly AllureAttachment[]): void {
    const { status, message, trace, flaky, steps, ...otherFields } = allureFields;
    const result = createTestResult(randomUUID());
    Object.assign(result, {
      ...otherFields,
      stage: 'finished',
      fullName: allureFields.testCaseId,
      status,
      statusDetails: { ...omitUndefined({ message, trace }), flaky },
      // Allure ignores excluded parameters when it matches a test with its history.
      parameters: allureFields.parameters.map((parameter) => ({ ...parameter, excluded: true })),
      steps: steps.map((step) => ({ ...createStepResult(), ...step, stage: 'finished' })),
      attachments: attachments.map(writeAttachment),
    });
    writer.writeResult(result);
  }
  try {
    for (const testCase of assessment.view.cells) {
      const allureFields = allureCase(testCase, input);
      if (allureFields !== undefined) writeResult(allureFields, allureAttachments(testCase, input));
    }
    for (const gap of checks.flatMap((check) => allureGap(check, assessment.view) ?? [])) writeResult(gap, []);
  } catch (cause) {
    throw allureWriteError(folder, cause);
  }
  await writeAllureRun(folder, assessment);
}
