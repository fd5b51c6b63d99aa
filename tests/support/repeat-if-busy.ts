/** After this many runs the last result is used, even if the machine was busy. */
const MAX_RUNS = 3;

/** Repeats a run that a busy machine left without a result. It says so, because a repeat can hide a flaky test. */
export async function repeatIfBusy<Result>(run: () => Promise<Result>, wasBusy: (result: Result) => boolean): Promise<Result> {
  let result = await run();
  for (let number = 2; number <= MAX_RUNS && wasBusy(result); number += 1) {
    // biome-ignore lint/suspicious/noConsole: Vitest prints the name of the test above it.
    console.warn(`The machine was too busy for a result, so the checks run again (${number} of at most ${MAX_RUNS}).`);
    result = await run();
  }
  return result;
}
