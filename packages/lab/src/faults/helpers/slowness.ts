import type { LabSpec } from '../../topology/spec.js';

const MARGIN_MS = 1000;

/** Returns the delay for a slow node or provider. It exceeds the routes' latency limit, but stays below the request timeout of 10 s. */
export const delayAboveLatencyLimitMs = ({ maxLatencyMs }: LabSpec): number => maxLatencyMs + MARGIN_MS;
