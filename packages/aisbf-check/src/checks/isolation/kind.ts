import type { ChatKind } from '../scenarios/chat-result.js';

/** The result codes and data of the `isolation` check. `anothers-answer` means that a response went to the wrong client. */
export interface IsolationKind {
  readonly code: 'anothers-answer' | 'not-declared' | ChatKind['code'];
  readonly data: ChatKind['data'] & {
    /** The id that a user's rotation or autoselect shares with a global one, and that user's name. */
    readonly id: string;
    readonly username: string;
    /** The identities that sent concurrent prompts to a node, and the number of responses that they got. */
    readonly identities: readonly string[];
    readonly answers: number;
    /** `identity` got the response to a prompt that the identity `whose` had sent to the node `asked`. */
    readonly identity: string;
    readonly whose: string;
    readonly asked: string;
  };
}
