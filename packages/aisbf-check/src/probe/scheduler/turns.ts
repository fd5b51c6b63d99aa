import { destinationName } from '../../model/key.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { Locks } from './locks.js';

/** So long after it was sent, a request has surely arrived. */
const ARRIVED_MS = 250;

/** The right to send the next request to a place. */
interface Turn {
  /** Told when the request is sent: soon after that it is the next one's turn. */
  readonly sent: () => void;
  /** Told when it has a response, or none. */
  readonly end: () => void;
}

/**
 * Requests of which the order of arrival is looked at go to a place one by one: the next when the last was answered, or is surely there. One
 * that is never answered does not keep the others waiting.
 */
export class Turns {
  readonly #locks = new Locks();

  async take({ to, inTurn }: HttpRequest): Promise<Turn> {
    if (!inTurn) return { sent: () => undefined, end: () => undefined };
    const end = await this.#locks.acquire([{ key: destinationName(to) }]);
    let timer: NodeJS.Timeout | undefined;
    return {
      sent: () => {
        timer = setTimeout(end, ARRIVED_MS);
      },
      end: () => {
        clearTimeout(timer);
        end();
      },
    };
  }
}
