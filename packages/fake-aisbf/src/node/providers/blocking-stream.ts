import type { SimulatedEventLoopBlock } from '../gate.js';

/** Measured on 0.99.87, where it varies between 3 and 4. */
const CHUNKS_IN_MIDDLEWARE = 3;

/**
 * A release reads the SDK's stream synchronously. While it waits for a chunk, it serves nobody, and the latest chunks stay in its
 * middleware.
 */
export async function* blockingStream(chunks: AsyncGenerator<string>, gate: SimulatedEventLoopBlock): AsyncGenerator<string> {
  const held: string[] = [];
  const read = () => gate.hold(() => chunks.next());
  try {
    for (let next = await read(); !next.done; next = await read()) {
      held.push(next.value);
      yield* held.splice(0, held.length - CHUNKS_IN_MIDDLEWARE);
    }
  } catch (error) {
    yield* held;
    throw error;
  } finally {
    await chunks.return(undefined);
  }
  yield* held;
}
