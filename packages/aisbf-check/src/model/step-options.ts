import type { Capture } from './spec.js';
import type { TestData } from './test-data.js';

/** These options tell the runner how to send a request of a spec. Requests of built-in checks have none. */
export interface StepOptions {
  /** True if an earlier step or poll came before. It is sent at once, because `within` is timed from that step. */
  readonly isFollowUp?: true;
  /** Names a test that changes the cluster. Only one such test runs at a time, so that they cannot undo each other's changes. */
  readonly exclusiveTest?: string;
  /** True if the request may fail at a provider on purpose. It waits for all other chats, which that failure would block. */
  readonly mayFailProvider?: true;
  /** True if the spec has a latency limit. No other chat runs at the same time, because some chats block a whole released node. */
  readonly isTimed?: true;
  readonly timeoutMs?: number;
  /** The runner reads these values from the response and hides them before it records anything. */
  readonly secretCaptures?: readonly Pick<Capture, 'name' | 'from'>[];
  /** The cleanup steps must remove this data once the request was sent. */
  readonly writes?: readonly TestData[];
  /** Set on a cleanup step. It is sent even after an interruption, and whatever the budget says. */
  readonly cleanup?: {
    readonly removes?: TestData;
    /** The statuses, beside 2xx and 404, which show that the data is gone. */
    readonly acceptedStatuses: readonly (number | string)[];
  };
}
