import { plural } from 'aisbf-check/commands';
import { countBy } from 'es-toolkit';
import type { ApplicationResult } from './plain-client.js';
import { type ApplicationRun, failuresIn } from './run-application.js';

const FAILURE_TEXTS: Readonly<Record<NonNullable<ApplicationResult['failure']>, (status: number | null) => string>> = {
  'wrong-status': (status) => `status ${status}`,
  'wrong-content': (status) => `status ${status} with the wrong content`,
  'too-slow': (status) => `status ${status} too late`,
  incomplete: (status) => `status ${status} with an incomplete body`,
  'no-response': () => 'no response',
};

export const describeResult = ({ status, failure }: ApplicationResult): string =>
  failure === null ? 'the expected response' : FAILURE_TEXTS[failure](status);

/** Counts what a plain HTTP client got from the lab's balancer. */
export function applicationLine({ request, results, error }: ApplicationRun): string {
  if (error !== undefined) return `the request of "${request.spec}" was not sent. ${error.replaceAll(/\s*\n\s*/g, ' ')}`;
  const failures = failuresIn({ results });
  const source = `spec "${request.spec}"${request.step === undefined ? '' : `, step ${request.step}`}`;
  const sent = `${plural(results.length, 'request')} to the balancer`;
  if (failures.length === 0) return `none of ${sent} failed, so your application may not see the failure in this lab (${source})`;
  const counts = Object.entries(countBy(failures, describeResult)).map(([text, count]) => `${count} got ${text}`);
  return `${failures.length} of ${sent} failed: ${counts.join(', ')} (${source})`;
}

/** Returns the item of `application` in the output of `--json`. */
export const applicationJson = (run: ApplicationRun) => ({
  spec: run.request.spec,
  ...(run.request.step !== undefined && { step: run.request.step }),
  sent: run.results.length,
  failed: failuresIn(run).length,
  results: run.results,
  ...(run.error !== undefined && { error: run.error }),
});
