import type { Assessment } from './assessment.js';

/** Where a report goes: a stream, a service that takes such reports, a file, relative to the folder where the command runs, or an address. */
export type Destination = 'stdout' | 'stderr' | 'service' | { readonly file: string } | { readonly url: string };

/** What a report may depend on beside the run. */
export interface ReportContext {
  readonly color: boolean;
  /** Columns of the terminal; undefined where it goes to none. */
  readonly width?: number | undefined;
  /** Every failing test case with a command of its own. */
  readonly all: boolean;
  /** The working directory, relative to the root of the repository in a GitHub job. Annotations name files from that root. */
  readonly folderInRepository?: string | undefined;
  /** Sections for a page that another package made, as HTML. */
  readonly sections?: readonly string[];
}

/** A report format. One file holds it, and one line of `registry.ts` names it. */
export interface Reporter {
  /** What `--report` calls it. */
  readonly id: string;
  /** What it writes, for messages: 'JUnit report'. */
  readonly title: string;
  /** Where it goes if nobody names a file. */
  readonly writesTo: Destination;
  /** The whole text, with a newline at its end. Pure; some libraries give it as a promise. */
  render(assessment: Assessment, context: ReportContext): string | Promise<string>;
  /** Of a format that goes to a service: sends it there, and says what was sent. Throws where that fails, with the reason. */
  send?(assessment: Assessment): Promise<string>;
}
