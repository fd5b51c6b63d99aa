import type { CaseId } from '../../model/case-id.js';
import type { Callback, ChildJob } from '../child-job.js';
import type { CaseTest, FindingTest, Position, TestOutcome } from '../test-outcome.js';
import type { AisbfCheckOptions } from './options.js';

declare module 'vitest' {
  interface ProvidedContext {
    aisbfCheck: {
      readonly socket: string;
      /** Mirrors Vitest's option of the same name. If it is false, we give tests no location, because reporters would add it to the test names. */
      readonly includeTaskLocation: boolean;
      readonly runsFindingsFirst: boolean;
    };
  }

  interface TaskMeta {
    specLine?: number;
    isUnchanged?: true;
    errorBlock?: TestOutcome['block'];
  }
}

export interface SelectedFile {
  readonly file: string;
  readonly namePattern?: RegExp | undefined;
  /** The line numbers of filters such as `specs/a.yaml:12`. */
  readonly lines?: readonly number[] | undefined;
  /** The positions in the file of the tests that were selected by id. The specs come first, then the checks, and then the findings. */
  readonly positions?: readonly number[] | undefined;
  /** Set if watch mode runs the file because something was saved. */
  readonly isSaved?: true | undefined;
}

/** The tests that passed when they were last sent, each with the digest that its spec had then. */
export type PassedTests = ReadonlyMap<CaseId, string>;

/** The tags of a spec. */
export type TagSet = readonly string[];

export interface FileSelection {
  /** The selected files, in the order in which Vitest reports them. It is empty for `vitest list`, so nothing is sent. */
  readonly files: readonly SelectedFile[];
  readonly filesOfOtherShards?: readonly SelectedFile[];
  /** The combinations of tags that `--tags-filter` rejects. */
  readonly deselectedTags?: readonly TagSet[];
}

/** The job that the runner process receives for each Vitest run. The runner probes the cluster, and Vitest's workers only show its results. */
export interface RunJob extends FileSelection {
  /** The path of the cluster file is absolute. */
  readonly options: AisbfCheckOptions<string> & { readonly cluster: string };
  /** The files that were given to Vitest as test files, selected or not. */
  readonly knownFiles?: ReadonlySet<string>;
  /** The folder in which the user started Vitest. The runner works in the root of the project, which may be another one. */
  readonly userFolder?: string;
  /** The start of a command that runs tests of this project on the same cluster. */
  readonly vitestCommand?: string;
  /** Where a run that fails saves its record, unless the options name a file. */
  readonly reportsFolder?: string;
  readonly sessionFolder: string;
  readonly withAllure: boolean;
  readonly isWatching: boolean;
  readonly passed?: PassedTests;
  /** The run stops once this many tests have failed. */
  readonly bail?: number | undefined;
}

export interface SpecSuite {
  readonly name: string;
  readonly location: Omit<Position, 'file'> | undefined;
  /** True if watch mode did not send the spec again. */
  readonly isUnchanged?: boolean;
  readonly tests: readonly CaseTest[];
}

export interface FileTests {
  /** Each finding appears in only one file. */
  readonly findings: readonly FindingTest[];
  readonly specs: readonly SpecSuite[];
  /** Only the cluster file has these. */
  readonly checks: readonly FindingTest[];
}

export type WorkerRequest =
  | { readonly type: 'tests'; readonly file: string; readonly deselectedTags: readonly TagSet[] }
  | { readonly type: 'retry'; readonly cases: readonly CaseId[]; readonly retryNumber: number };

/** The plugin answers `tags` itself, and passes other requests on to the runner. */
export type PluginRequest = WorkerRequest | { readonly type: 'tags' };

/** The first request to a runner process. The plugin sends `run`, and `clusterTests` sends `probe`. */
export type StartRequest = { readonly type: 'run'; readonly job: RunJob } | { readonly type: 'probe'; readonly job: ChildJob };

export type RunnerRequest = WorkerRequest | StartRequest;

export interface RunSummary {
  readonly notices: readonly string[];
  /** The lines that follow Vitest's summary if a test still fails then. */
  readonly closing: readonly string[];
  /** The lines that follow the summary if no test fails. */
  readonly warnings?: readonly string[];
  /** The errors of the findings that name a cause. `--bail` keeps their tests from running. */
  readonly causes?: readonly string[];
  /** This field is absent if nothing was sent. */
  readonly passed?: PassedTests | undefined;
}

/** The runner sends these messages while its run goes. */
export type RunUpdate =
  | { readonly kind: 'count' | 'announcement' | 'cost'; readonly text: string }
  /** What to print if the run is interrupted now. Only specs that have changed are listed, and one without a result has no line. */
  | { readonly kind: 'results'; readonly heading: string; readonly changed: readonly { readonly name: string; readonly line?: string }[] }
  /** From now on, Vitest shows the results. */
  | { readonly kind: 'complete' };

export type RunnerMessage = Reply | { readonly type: 'update'; readonly update: RunUpdate } | ({ readonly type: 'callback' } & Callback);

export type Reply =
  | { readonly type: 'tags'; readonly tagSets: readonly TagSet[] }
  | { readonly type: 'tests'; readonly tests: FileTests }
  | { readonly type: 'retry'; readonly outcomes: readonly TestOutcome[] }
  | ({ readonly type: 'run' } & RunSummary)
  | { readonly type: 'probe'; readonly recordPath: string | undefined }
  | { readonly type: 'error'; readonly error: TestOutcome };

/** The message that ends a run early. It gets no reply. */
export interface Cancellation {
  readonly type: 'cancel';
  readonly reason: string;
}
