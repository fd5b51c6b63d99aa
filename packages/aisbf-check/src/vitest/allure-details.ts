import type { JudgedCase } from '../judge/run-view.js';
import type { Finding } from '../model/finding.js';
import { allureAttachments, allureCase } from '../report/allure/allure-case.js';
import type { Assessment } from '../report/assessment.js';
import type { AllureDetails } from './test-outcome.js';

/** allure-vitest sets these labels itself. */
const AUTOMATIC_LABELS = new Set(['host', 'thread', 'framework']);

export function caseDetails(judged: JudgedCase, { view, causes, document }: Assessment): AllureDetails | undefined {
  const input = { view, checks: view.checks ?? [], causes, record: document.record, differences: document.differences };
  const details = allureCase(judged, input);
  if (details === undefined) return undefined;
  const { name: title, historyId, testCaseId, description, parameters, steps } = details;
  const labels = details.labels.filter(({ name }) => !AUTOMATIC_LABELS.has(name));
  return { title, historyId, testCaseId, description, labels, parameters, steps, attachments: allureAttachments(judged, input) };
}

/** Returns the Allure metadata of a finding. Its history id consists of its id and suspects, because its title may contain counts that change. */
export function findingDetails({ id, culprits }: Finding, cluster: string): AllureDetails {
  const suspectNames = culprits.map(({ level }) => encodeURIComponent(level));
  const historyId = ['finding', id, ...suspectNames].join('/');
  const labels = [
    { name: 'finding', value: id },
    { name: 'parentSuite', value: cluster },
    { name: 'suite', value: 'findings' },
  ];
  return { historyId, testCaseId: `${encodeURIComponent(cluster)}/${historyId}`, labels };
}
