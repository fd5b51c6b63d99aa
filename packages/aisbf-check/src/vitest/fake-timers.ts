/** Each fake timer function carries its clock. These fields say whether it advances by itself. */
interface FakeClock {
  readonly attachedInterval?: unknown;
  readonly tickMode?: { readonly mode: string };
}

function standsStill(timer: object | undefined): boolean {
  const clock: FakeClock | undefined = timer && Reflect.get(timer, 'clock');
  return clock !== undefined && clock.attachedInterval === undefined && clock.tickMode?.mode !== 'nextAsync';
}

const REMEDY = 'Please call vi.useRealTimers() in this file, before clusterTests.';

/** @throws if fake timers would keep every run waiting for ever */
export function assertTimersFire(): void {
  if (standsStill(globalThis.setImmediate))
    throw new Error(`Failed to test the cluster: fake timers are on, and a run needs real ones. ${REMEDY}`);
  // Only the time limits need setTimeout, so such a suite works while every node responds.
  if (standsStill(setTimeout)) process.emitWarning(`setTimeout is faked, so a request to a node that hangs never times out. ${REMEDY}`);
}
