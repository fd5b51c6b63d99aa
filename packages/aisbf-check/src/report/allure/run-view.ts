import type { RunView } from '../../judge/run-view.js';
import { differencesFor } from '../differences/run-differences.js';
import type { Document } from '../document.js';
import { renderFinding } from '../finding-text.js';
import { styleOf } from '../style.js';
import { renderTerminal } from '../terminal.js';
import { terminalText } from '../terminal-text.js';
import { formatFailureCounts } from '../words.js';
import type { AllureAttachment } from './responses.js';

/** The run-level errors and attachments of an Allure report, which belong to no single test. */
export interface AllureRun {
  readonly errors: readonly { readonly message: string; readonly trace: string }[];
  readonly attachments: readonly AllureAttachment[];
}

const TEXT_WIDTH = 100;

export function allureRun(view: RunView, document: Document): AllureRun {
  const unwaived = document.findings.filter(({ waived }) => waived === null);
  const plainStyle = styleOf(/* color */ false);
  return {
    errors: unwaived.map((finding) => ({
      message: `${finding.severity.toUpperCase()}: ${finding.title} (${formatFailureCounts(finding)})`,
      trace: terminalText(
        renderFinding(finding, {
          style: plainStyle,
          width: TEXT_WIDTH,
          record: document.record,
          labConfig: document.labConfig,
          labFaults: document.labFaults,
          differences: differencesFor(document, finding),
        }),
      ),
    })),
    attachments: [
      { name: 'diagnosis', type: 'text/plain', content: renderTerminal(view, document, { color: false, width: TEXT_WIDTH }) },
      { name: 'document', type: 'application/json', content: `${JSON.stringify(document, null, 2)}\n` },
    ],
  };
}

export function allureEnvironment(view: RunView, document: Document): Readonly<Record<string, string>> {
  const { started, decided } = view.record;
  const release = decided?.release ?? '';
  const causes = document.findings.filter(({ waived }) => waived === null).map(({ title }) => title);
  return {
    verdict: `${document.verdict}, exit code ${document.exitCode}`,
    ...(causes.length === 0 ? {} : { cause: causes.join('; ') }),
    cluster: document.cluster,
    environment: started.cluster.environment,
    nodes: started.cluster.nodes.map(({ id }) => id).join(', '),
    contract: document.contract,
    ...(release === '' ? {} : { release }),
    allowed: started.cluster.allow.length === 0 ? 'read-only' : started.cluster.allow.join(', '),
    seed: started.seed,
    'aisbf-check': started.tool,
  };
}
