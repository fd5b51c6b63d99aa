import type { SpecWarning } from './spec.js';

export type UnmetExpectation = {
  /** A name that stays when lines move, such as `content`, `json.version` or `step 2 status`. */
  readonly expectation: string;
  /** The conditions under that key that failed, such as `not.contains "secret"`. Absent if the key has no parts. */
  readonly conditions?: readonly string[];
  /** The received status, if that is what failed. */
  readonly status?: number;
  readonly isLate?: true;
};

/** How a reply fails the call that `tool_choice` forces. With `no-named-call`, the chat has named the function. */
export const FORCED_CALL_DEFECTS = ['no-call', 'no-named-call', 'broken-arguments'] as const;
export type ForcedCallDefect = (typeof FORCED_CALL_DEFECTS)[number];

export const MISSED_KINDS = ['finishReason', 'toolCall', 'forbiddenToolCall', 'maxLatencyMs', 'maxFirstTokenMs'] as const;

/** How a response differed from one that a command passes with. The value is the wrong finish reason, a tool's name, or a time limit. */
export type MissedExpectation = { readonly kind: (typeof MISSED_KINDS)[number]; readonly value: string };

export interface SpecKind {
  readonly code: /* A well-formed response did not meet an expectation. */
    | 'unmet-expectation'
    /* The responses of the nodes differ, although the spec says `sameOnAllNodes`. */
    | 'differs'
    /* The spec says `skip`. */
    | 'skipped-by-spec';
  readonly data: {
    /** The position of the expectation or step that failed. */
    readonly file: string;
    readonly line: number;
    readonly column: number;
    /** The text of that line. */
    readonly sourceLine: string;
    /** The expected and the received value, in words. For example: `a call of get_order` and `text: "I cannot help with that."`. */
    readonly expected: string | number;
    readonly received: string;
    /** The same values as JSON texts, for a diff. They are set only if the spec expects an equal list or object. */
    readonly expectedJson: string;
    readonly receivedJson: string;
    /** The further expectations that a chat missed. */
    readonly otherMismatches: readonly { readonly expected: string; readonly received: string }[];
    /** The shortened reply of a chat that missed an expectation, unless a received value already quotes it. */
    readonly reply: string;
    /** True if `sameOnAllNodes` failed only on timestamps, in which healthy nodes differ too. */
    readonly differsOnlyInTime: boolean;
    /** Set if the reply of a failed chat lacks the call that its `tool_choice` forces. */
    readonly forcedCall: ForcedCallDefect;
    /** A flaky test has those of its failed attempts. */
    readonly unmetExpectations: readonly UnmetExpectation[];
    /** The nodes on which the step failed, or `balancer`. The list is empty for an SQL or Redis step. */
    readonly failedOn: readonly string[];
    /** The nodes, or `balancer`, on which that step did not fail. */
    readonly passedOn: readonly string[];
    readonly warnings: readonly SpecWarning[];
    /** The time that the steps took, without waiting in the queue of the runner. */
    readonly latencyMs: number;
    /** For a step with the time limit `within`: how many milliseconds each node took to meet the step's expectations. */
    readonly convergedAfterMs: Readonly<Record<string, number>>;
    /** The members of the route whose answers met the spec when each was called by itself, and those that missed it. */
    readonly passingMembers: readonly string[];
    readonly failingMembers: readonly string[];
    /** The providers at which a call of this test failed. More failures could make AISBF disable them, so a repetition needs `allow: [harm]`. */
    readonly failedProviders: readonly string[];
    /** Set in the results of the command after `--`. Only those have the following fields. */
    readonly isOfCommand: boolean;
    /** The request that made the command fail. `event` is the key of the probe whose response holds it. */
    readonly decidingRequest: { readonly event: string; readonly missed?: MissedExpectation };
    /** True if the command has failed although no response stands out. */
    readonly hasValidResponses: boolean;
    /** The number of requests that a repeat of the failure sends to one target. */
    readonly requestsOfRepeat: number;
    /** The variables that the command did not get, because they hold a secret of the cluster file. */
    readonly removedVariables: readonly string[];
  };
}
