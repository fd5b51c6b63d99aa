/** Each fake timer function carries its clock. These fields say whether it advances by itself. */
interface FakeClock {
  readonly attachedInterval?: unknown;
  readonly tickMode?: { readonly mode: string };
}

function standsStill(timer: object | undefined): boolean {
  const clock: FakeClock | undefined = timer && Reflect.get(timer, 'clock');
  return clock !== undefined && clock.attachedInterval === undefined && clock.tickMode?.mode !== 'nextAsync';
}

/** @throws if fake timers would keep a run waiting for ever */
export function assertTimersFire(): void {
  if ([setTimeout, globalThis.setImmediate].some(standsStill))
    throw new Error(
      'Failed to test the cluster: fake timers are on, and a run needs real ones. Please call vi.useRealTimers() in this file, before clusterTests.',
    );
}
