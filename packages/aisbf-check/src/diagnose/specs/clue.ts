import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Expected } from '../../model/spec.js';
import type { ClueVariant } from '../findings/clue-advice.js';

/**
 * Something that a failed chat shows about itself. A clue tells the user where to look first, and proves no cause.
 *
 * @example A reply that misses its expected text ended with `finish_reason: "length"`, so it may have been cut off.
 */
export interface Clue {
  /** Selects the title and the advice of the finding. */
  readonly variant: ClueVariant;
  /** The lines of evidence. They hold no text of a prompt or a reply. */
  readonly facts: readonly string[];
  /** Set if no provider may be blamed, because the node wrote the response itself although it looks like a provider's. */
  readonly clearsProviders?: true;
  /** The values for the placeholders in the title and the advice. */
  readonly values?: Readonly<Record<string, string>>;
}

/** A key under `expect` in a spec, such as `content` or `toolCall`. */
export type ExpectationKind = Expected['kind'];

/** A failed test of a spec, with the chat that made it fail. */
export interface FailedChat {
  readonly view: RunView;
  readonly test: JudgedCase;
  readonly chat: ExchangeWithResponse;
  /**
   * If the run also sent this request to each member of its rotation separately, this has the
   * text of each error that it got, by `PROVIDER/MODEL`. Otherwise it is empty.
   */
  readonly memberErrors: ReadonlyMap<string, string>;
  /** The expectation that the reply missed. It is undefined if the test failed otherwise, for example with an error and no reply. */
  readonly missedExpectation: ExpectationKind | undefined;
}

// `content`, `contentSchema` and `contentJson` test the text of the reply. `json`, `body` and `schema` test the whole HTTP response, so
// `json` can select the text as well as the tool calls.

/** These expectations can fail because of the text of a reply. */
export const TEXT_EXPECTATIONS: readonly ExpectationKind[] = ['content', 'contentSchema', 'contentJson', 'json', 'body', 'schema'];

/** These expectations can fail because of the tool calls of a reply. */
export const TOOL_EXPECTATIONS: readonly ExpectationKind[] = [
  'toolCall',
  'noToolCall',
  'noOtherToolCall',
  'answerableCalls',
  'finishReason',
  'json',
];

export const missedOneOf = ({ missedExpectation }: FailedChat, kinds: readonly ExpectationKind[]): boolean =>
  missedExpectation !== undefined && kinds.includes(missedExpectation);
