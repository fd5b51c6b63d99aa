import type { Assessment } from './assessment.js';
import type { OpenFinding } from './finding-series.js';

/** `service` means that the reporter's `send` delivers it. A file is relative to the working directory. */
export type Destination = 'stdout' | 'stderr' | 'service' | { readonly file: string } | { readonly url: string };

export interface ReportContext {
  readonly color: boolean;
  /** The width of the terminal in columns. It is undefined if the report does not go to a terminal. */
  readonly width?: number | undefined;
  /** Lists every failed test case separately, with the command that repeats it. */
  readonly all: boolean;
  /** The working directory, relative to the root of the repository. GitHub annotations need it, because their paths begin at that root. */
  readonly folderInRepository?: string | undefined;
  /** Additional HTML sections that another package provides for the HTML report. */
  readonly sections?: readonly string[];
  /** The findings of earlier runs that the metrics repeat, because this run neither reported nor resolved them. */
  readonly openFindings?: readonly OpenFinding[];
}

/** Another package, such as the nightly one, can add these to the reports of a run. */
export type ReportAdditions = Pick<ReportContext, 'sections' | 'openFindings'>;

export interface Reporter {
  /** The value of `--report` that selects it. */
  readonly id: string;
  /** Its name in messages, such as 'JUnit report'. */
  readonly title: string;
  /** Its default destination, which applies if the user names no file. */
  readonly writesTo: Destination;
  /** Matches the beginning of this report, also from earlier versions. Only such a file is replaced at the default destination. */
  readonly signature?: RegExp;
  /** Returns the full text, ending with a newline. It has no side effects, but may return a promise because some libraries do. */
  render(assessment: Assessment, context: ReportContext): string | Promise<string>;
  /** Sends the report to an outside service, such as an OpenTelemetry collector. Returns a message about what was sent, or throws. */
  send?(assessment: Assessment): Promise<string>;
}
