import { withSharedLabels } from '../../report/finding-series.js';
import type { UnstartedRun } from '../../report/openmetrics.js';
import type { ReportOptions, ReportRequest } from '../options/report-options.js';
import type { Io } from '../process/io.js';
import { fileOf, outputsOf, urlOf } from './outputs.js';
import { putReport } from './put-reports.js';
import { type OnReportLost, writeReport } from './write-outputs.js';

export const requestedMetrics = ({ report = [] }: ReportOptions): readonly ReportRequest[] =>
  report.filter(({ format }) => format === 'openmetrics' || format === 'openmetrics-summary');

/** Replaces the metrics of the previous run, which would go on saying that the cluster has passed. */
export async function exportUnstartedRun(options: ReportOptions, run: UnstartedRun, io: Io, onFailure: OnReportLost): Promise<void> {
  const { renderUnstartedRun } = await import('../../report/openmetrics.js');
  const { reports } = await outputsOf({ report: requestedMetrics(options), failOn: options.failOn }, [], io.cwd);
  for (const output of reports) {
    const [file, address] = [fileOf(output), urlOf(output)];
    const openFindings = address === undefined ? run.openFindings : run.openFindings.map(withSharedLabels);
    const text = await renderUnstartedRun({ ...run, openFindings });
    if (file !== undefined) await writeReport(output, file, text, io, onFailure);
    else if (address !== undefined) await putReport(output, address, text, io);
    else io.stdout.write(text);
  }
}
