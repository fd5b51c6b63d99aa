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

  /** Runs a chat. If another chat runs at the same time, this returns the other chat's result. */
  async exchange(runChat: () => Promise<ChatResult>): Promise<ChatResult> {
    this.inFlight++;
    let result: ChatResult;
    try {
      result = await runChat();
    } catch (error) {
      this.endWithoutSwap();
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
      const isAnotherChatRunning = this.inFlight > 1;
      if (isAnotherChatRunning) return new Promise((resolve) => (this.waiting = { result, resolve }));
    }
    this.endWithoutSwap();
    return result;
  }

  /** Ends a chat without a swap. If only the held-back chat remains afterwards, that chat gets its own response. */
  private endWithoutSwap(): void {
    this.inFlight--;
    const { waiting } = this;
    if (waiting === undefined || this.inFlight > 1) return;
    this.waiting = undefined;
    this.inFlight--;
    waiting.resolve(waiting.result);
  }
}
