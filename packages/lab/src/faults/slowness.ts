import type { LabSpec } from '../spec/spec.js';

/** Returns the delay that slow-component faults add: well above the routes' latency limit, but below the request timeout of 10 s. */
export const delayAboveLatencyLimitMs = ({ maxLatencyMs }: LabSpec): number => maxLatencyMs + 1000;
