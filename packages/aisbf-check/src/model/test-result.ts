import type { Json } from './json.js';
import type { WithheldBecause } from './observation.js';
import type { Factors } from './probe-request.js';

/** When results are merged, the worst status wins: fail > unknown (inconclusive) > not-evaluated > pass. `not-applicable` is ignored. */
export type ResultStatus = 'pass' | 'fail' | 'unknown' | 'not-evaluated' | 'not-applicable';

export type { Json };
export type ResultData = { readonly [key: string]: Json | undefined };

/** The result codes and the result data that are specific to one check. The check declares them, and the diagnosis reads them. */
export interface ResultKind {
  readonly code: string;
  readonly data: ResultData;
}

/** The result codes that any check may return. They follow directly from the outcome of a probe. */
export type ProbeCode =
  | 'ok'
  /* No response arrived. `data.class` is the error class. */
  | 'no-answer'
  /* The response was aborted because it was too long or endless. See `data.message`. */
  | 'too-long'
  /* The response does not match the schema of the AISBF API. */
  | 'garbage'
  | 'unexpected-status'
  | 'unexpected-content'
  /* The node rejected the caller. See `data.refusal`. */
  | 'refused'
  /* The request was rate-limited. See `data.by`. */
  | 'rate-limited'
  | 'query-failed'
  | 'store-unreachable'
  /* MySQL or Redis rejected the account from the cluster file, or denied it a permission. See `data.class` and `data.setting`. */
  | 'store-access'
  /* The responses allow no conclusion. */
  | 'inconclusive'
  /* The machine that runs this tool failed or was too busy. */
  | 'observer-failed'
  /* The proxy from the cluster file failed, so the request did not reach its target. See `data.proxy` and `data.trouble`. */
  | 'proxy-failed'
  /* The probe was not sent. See `data.because`. */
  | 'withheld'
  /* A prerequisite is missing. See `data.need` and `data.declare`. */
  | 'need-missing';

/** The result data that goes with a {@link ProbeCode}. */
export type ProbeData = {
  /** Why no response came. */
  readonly class: string;
  readonly message: string;
  /** For a store: the key of the cluster file that holds its URL. */
  readonly setting: string;
  readonly status: number;
  readonly expected: number | string;
  readonly refusal: string;
  /** Whose rate limit was hit: the limit for this client, or that of an upstream. */
  readonly by: string;
  /** Why the result is inconclusive, or why no probe was sent. */
  readonly because: WithheldBecause | string;
  /** What is missing, in words. */
  readonly need: string;
  /** The key that the user must add to the cluster file. */
  readonly declare: string;
  /** The name of the setting whose example line the reason quotes. Several settings share one key. */
  readonly missingSetting: string;
  /** The permissions that the user would have to grant, such as `spends and mutates` or `mutates or spends`. */
  readonly allow: string;
  /** The URL of the proxy that failed. */
  readonly proxy: string;
  /** What failed at that proxy. */
  readonly trouble: string;
};

/** The kind of a result that has no check-specific codes or data. */
export interface ProbeKind {
  readonly code: never;
  readonly data: Readonly<Record<never, never>>;
}

/** A result that any check may return. */
export type ProbeResult = TestResult<ProbeKind>;

/** The result of one test case. */
export interface TestResult<K extends ResultKind = ResultKind> {
  readonly status: ResultStatus;
  /** The machine-readable reason. Diagnosis rules read this and `data`, never `reason`. */
  readonly code: K['code'] | ProbeCode;
  /** One sentence for a person, without secrets. */
  readonly reason: string;
  /** The keys of the probes that the result is based on, the decisive one first. */
  readonly evidence: readonly string[];
  readonly data: Partial<K['data'] & ProbeData>;
  /** True if the test case passed only after a retry. */
  readonly flaky?: boolean;
  /** What the result depended on besides the fields of the test case, such as the provider. */
  readonly factors?: Factors;
}
