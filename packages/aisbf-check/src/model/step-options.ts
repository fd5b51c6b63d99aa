import type { Json } from './json.js';
import type { Capture, Spec, SpecStep } from './spec.js';
import type { TestData } from './test-data.js';

/** What a request of a spec was built from. */
export interface StepSource {
  readonly spec: Spec;
  readonly step: SpecStep;
  readonly id: string;
  readonly variables: Readonly<Record<string, Json>>;
}

/** Tells the runner how to send one step of a spec. Built-in checks do not use these options. */
export interface StepOptions {
  /** True if the request follows an earlier step or poll. The request then skips the queue, because the spec's time limit is already running. */
  readonly isFollowUp?: true;
  /** The name of the step's test, if that test changes the cluster. Such tests run one at a time, so that they cannot undo each other's changes. */
  readonly exclusiveTest?: string;
  /** True if the request may fail at a provider on purpose. It is sent after all other chats, because AISBF may then disable the provider. */
  readonly mayFailProvider?: true;
  /** True if the spec has a latency limit. The request then has its node to itself. */
  readonly isTimed?: true;
  readonly lateAfterMs?: number;
  readonly timeoutMs?: number;
  /** True if the body holds the text of a file, which no suggested command repeats. */
  readonly sendsFile?: true;
  /** Set on a chat that is sent only if the response cache is certain to answer it. It is the key of the same chat with a cache marker. */
  readonly markedChat?: string;
  /** With `markedChat`: the provider's endpoint, if the cache key holds one. */
  readonly cacheEndpoint?: string;
  /** Lets the runner evaluate the response before it is redacted. It is not recorded. */
  readonly source?: StepSource;
  /** Only older records have it. */
  readonly secretCaptures?: readonly Pick<Capture, 'name' | 'from'>[];
  /** The test data that this request creates. The spec's cleanup steps must remove it. */
  readonly writes?: readonly TestData[];
  /** Set on a cleanup step. Such a step is sent even if the run was interrupted or has used up its budget. */
  readonly cleanup?: {
    readonly removes?: TestData;
    /** The statuses, beside 2xx and 404, which show that the data is gone. */
    readonly acceptedStatuses: readonly (number | string)[];
  };
}
