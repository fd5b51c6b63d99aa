import { HistoryError, openHistory } from './open-history.js';
import { HistoryStore } from './store.js';

/** The history of a scheduled run. After the first failure of its file, it uses an empty one in memory, so that alerts are still sent. */
export class BestEffortHistory {
  #hasFailed = false;

  constructor(
    readonly file: string,
    readonly onLost: (error: HistoryError) => void,
  ) {}

  /** `work` may be called twice, and must itself add the runs that it needs. */
  async use<T>(work: (store: HistoryStore) => Promise<T>): Promise<T> {
    if (!this.#hasFailed) {
      try {
        using store = await openHistory(this.file);
        return await work(store);
      } catch (error) {
        this.#hasFailed = true;
        this.onLost(error instanceof HistoryError ? error : new HistoryError(this.file, error));
      }
    }
    using store = new HistoryStore(':memory:');
    return await work(store);
  }
}
