import { setTimeout as sleep } from 'node:timers/promises';
import { LOOPBACK } from 'fake-aisbf/net';
import { createConnection } from 'mysql2/promise';
import { sendRedis } from '../../packages/lab/src/components/stores/redis-commands.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { send } from '../../packages/lab/src/support/send.js';
import { type Failure, protocolOf } from './failure.js';
import type { Gate } from './gate.js';
import { idleLimitMs, sizeLimit } from './schedules.js';

const TIMEOUT_MS = 8000;
/** This is less than the mildest injected delay. */
const LATE_MS = 250;
const MAX_ROUNDS = 200;
const ROUND_INTERVAL_MS = 15;
const CONCURRENT_REQUESTS = 12;

async function sendHttp(_lab: Lab, failure: Failure, port: number): Promise<void> {
  const bytes = failure.pattern === 'by-size' ? sizeLimit(failure) : 0;
  const body = failure.which === 'writes' || bytes > 0 ? { json: 'x'.repeat(bytes) } : {};
  const path = failure.which === 'users' ? '/api/u/nobody/models' : '/';
  const { status } = await send(`http://${LOOPBACK}:${port}${path}`, { ...body, timeoutMs: TIMEOUT_MS });
  if (status === failure.status) throw new Error(`HTTP ${status}`);
}

async function sendStatement({ spec, internals: { secrets } }: Lab, { which }: Failure, port: number): Promise<void> {
  const { account: user, schema: database } = spec.environments.production;
  const connection = await createConnection({ host: LOOPBACK, port, user, database, password: secrets.nodes.production });
  // The statement is rejected with the same error.
  connection.on('error', () => undefined);
  try {
    await connection.query({ sql: which === 'writes' ? 'DELETE FROM users WHERE FALSE' : 'SELECT 1', timeout: TIMEOUT_MS });
  } finally {
    connection.destroy();
  }
}

async function sendCommand(_lab: Lab, { which }: Failure, port: number): Promise<void> {
  await sendRedis('of the lab', () => ({ host: LOOPBACK, port }))(0, which === 'writes' ? 'DEL' : 'GET', 'no-such-key');
}

const CLIENTS = { http: sendHttp, mysql: sendStatement, redis: sendCommand };

/**
 * Activates an injected failure, and proves it with an independent client: a request that succeeded before must now fail or be late.
 * @returns the error or delay that this client saw
 */
export async function proveInForce(lab: Lab, gate: Gate, port: number): Promise<string> {
  const { failure } = gate;
  const request = (): Promise<void> => CLIENTS[protocolOf(failure.site)](lab, failure, port);
  const observeFailure = async (): Promise<string | undefined> => {
    const since = performance.now();
    const error = await request().then(() => undefined, String);
    const ms = Math.round(performance.now() - since);
    if (failure.effect !== 'delay') return error;
    return ms >= LATE_MS ? `a response after ${ms} ms` : undefined;
  };
  await request();
  gate.arm();
  const length = failure.pattern === 'by-load' || failure.pattern === 'by-rate' ? CONCURRENT_REQUESTS : 1;
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    const seen = (await Promise.all(Array.from({ length }, observeFailure))).find((one) => one !== undefined);
    if (seen !== undefined && gate.counts.struck > 0) return seen;
    await sleep(ROUND_INTERVAL_MS + (failure.pattern === 'after-idling' ? idleLimitMs(failure) : 0));
  }
  throw new Error(`Failed to inject ${failure.name}: ${MAX_ROUNDS} requests succeeded in time. Please report this.`);
}
