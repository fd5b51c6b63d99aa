import type { ChatResult } from './chat/chat-types.js';

type Respond = (response: ChatResult) => void;

/**
 * Simulates a node that returns responses to the wrong client: two concurrent chats get each other's response.
 * Streams, failures and chats without a concurrent partner are not affected.
 */
export class ResponseSwapper {
  private inFlight = 0;
  /** A finished chat that is held back until a second one finishes. */
  private waiting: { readonly result: ChatResult; readonly resolve: Respond } | undefined;

  /** Runs a chat, and returns the result of a concurrent chat instead of its own, if there is one. */
  async exchange(work: () => Promise<ChatResult>): Promise<ChatResult> {
    this.inFlight++;
    let result: ChatResult;
    try {
      result = await work();
    } catch (error) {
      this.leave();
      throw error;
    }
    const partner = this.waiting;
    if (result.kind !== 'stream' && result.kind !== 'failed') {
      if (partner !== undefined) {
        this.waiting = undefined;
        this.inFlight -= 2;
        partner.resolve(result);
        return partner.result;
      }
      if (this.inFlight > 1) return new Promise((resolve) => (this.waiting = { result, resolve }));
    }
    this.leave();
    return result;
  }

  /** Ends a chat without a swap. If that leaves a held-back chat without any partner, it gets its own response. */
  private leave(): void {
    this.inFlight--;
    const { waiting } = this;
    if (waiting === undefined || this.inFlight > 1) return;
    this.waiting = undefined;
    this.inFlight--;
    waiting.resolve(waiting.result);
  }
}
