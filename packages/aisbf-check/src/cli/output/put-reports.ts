import { runnable } from '../../model/runnable.js';
import type { Assessment } from '../../report/assessment.js';
import type { ReportContext } from '../../report/reporter.js';
import { terminalText } from '../../report/terminal-text.js';
import type { Io } from '../process/io.js';
import { type Outputs, urlOf } from './outputs.js';
import { originForMessages } from './report-address.js';

const CONTENT_TYPES: Readonly<Record<string, string>> = { html: 'text/html', json: 'application/json', junit: 'application/xml' };

/**
 * Uses PUT, so that a Pushgateway replaces the metrics of the previous run. A failed delivery does not change the exit code, because it
 * says nothing about the cluster.
 */
export async function putReports(
  { reports }: Outputs,
  assessment: Assessment,
  context: Pick<ReportContext, 'all' | 'sections'>,
  { stderr, env }: Io,
): Promise<void> {
  const deliveries = reports.map(async (output) => {
    const address = urlOf(output);
    if (address === undefined) return;
    // The HTTP client is loaded only here, because most runs send no report and start sooner without it.
    const { causeAndAdvice, sendRequest, startTimeLimit, withRetries } = await import('../../report/outbound/index.js');
    const { assessmentFor } = await import('../../privacy/assessment-for.js');
    const { reporter, to } = output;
    const { id, title } = reporter;
    const headers = { 'content-type': `${CONTENT_TYPES[id] ?? 'text/plain'}; charset=utf-8` };
    const body = runnable(await reporter.render(assessmentFor(to, assessment), { color: false, ...context }));
    const limit = startTimeLimit();
    try {
      await withRetries(() => sendRequest(address, { method: 'PUT', headers, body }, { env, signal: limit.signal }), limit);
    } catch (error) {
      const why = causeAndAdvice(error, `check the address (--report ${id}=URL)`);
      stderr.write(terminalText(`Failed to send the ${title} to ${originForMessages(address)}: ${why}.\n`));
    }
  });
  await Promise.all(deliveries);
}
