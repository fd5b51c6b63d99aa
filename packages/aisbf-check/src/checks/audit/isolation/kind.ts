import type { ChatKind } from '../../../engine/chat/judge-chat.js';

/** `anothers-answer` means that a response went to the wrong client. */
export interface IsolationKind {
  readonly code: 'anothers-answer' | 'not-declared' | ChatKind['code'];
  readonly data: ChatKind['data'] & {
    /** The id that a user's rotation or autoselect shares with a global one, and that user's name. */
    readonly id: string;
    readonly username: string;
    /** The identities that sent concurrent prompts to a node. */
    readonly identities: readonly string[];
    /** The number of responses that those identities got. */
    readonly answers: number;
    /** The identity that got a response which was meant for another identity. */
    readonly identity: string;
    /** The identity that the response was meant for. */
    readonly whose: string;
    /** The node to which the intended recipient had sent its prompt. */
    readonly asked: string;
  };
}
