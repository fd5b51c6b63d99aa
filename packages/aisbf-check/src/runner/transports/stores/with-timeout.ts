import { timerMs } from '../../../model/duration.js';
import { StoreTimeout } from './store-outcome.js';

export async function withStoreTimeout<T>(ms: number, work: Promise<T>, description: string, giveUp: () => void = () => {}): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_resolve, reject) => {
    timer = setTimeout(() => {
      giveUp();
      reject(new StoreTimeout(`${description} took longer than ${ms} ms`));
    }, timerMs(ms));
  });
  try {
    return await Promise.race([work, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
