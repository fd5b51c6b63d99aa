import { runnable } from '../../model/runnable.js';
import type { Assessment } from '../../report/assessment.js';
import { withSharedLabels } from '../../report/finding-series.js';
import type { ReportAdditions, ReportContext } from '../../report/reporter.js';
import { terminalText } from '../../report/terminal-text.js';
import type { Io } from '../process/io.js';
import { type Output, type Outputs, urlOf } from './outputs.js';
import { originForMessages } from './report-address.js';

const CONTENT_TYPES: Readonly<Record<string, string>> = { html: 'text/html', json: 'application/json', junit: 'application/xml' };

/**
 * Uses PUT, so that a Pushgateway replaces the metrics of the previous run. A failed delivery does not change the exit code, because it
 * says nothing about the cluster.
 */
export async function putReport({ reporter: { id, title } }: Output, address: string, text: string, { stderr, env }: Io): Promise<void> {
  // The HTTP client is loaded only here, because most runs send no report and start sooner without it.
  const { causeAndAdvice, sendRequest, startTimeLimit, withRetries } = await import('../../report/outbound/index.js');
  const headers = { 'content-type': `${CONTENT_TYPES[id] ?? 'text/plain'}; charset=utf-8` };
  const body = runnable(text);
  const limit = startTimeLimit();
  try {
    await withRetries(() => sendRequest(address, { method: 'PUT', headers, body }, { env, signal: limit.signal }), limit);
  } catch (error) {
    const why = causeAndAdvice(error, `check the address (--report ${id}=URL)`);
    stderr.write(terminalText(`Failed to send the ${title} to ${originForMessages(address)}: ${why}.\n`));
  }
}

export async function putReports(
  { reports }: Outputs,
  assessment: Assessment,
  { openFindings = [], ...context }: Pick<ReportContext, 'all'> & ReportAdditions,
  io: Io,
): Promise<void> {
  const sharedContext = { color: false, ...context, openFindings: openFindings.map(withSharedLabels) };
  const deliveries = reports.map(async (output) => {
    const address = urlOf(output);
    if (address === undefined) return;
    const { assessmentFor } = await import('../../privacy/assessment-for.js');
    await putReport(output, address, await output.reporter.render(assessmentFor(output.to, assessment), sharedContext), io);
  });
  await Promise.all(deliveries);
}
