import { randomUUID } from 'node:crypto';
import { execa } from 'execa';
import OpenAI from 'openai';
import type { Lab } from '../../packages/lab/src/lab.js';

const CALL_INTERVAL_MS = 1_000;
const BUSY_PROCESSES = 4;

export interface Call {
  readonly durationMs: number;
  readonly succeeded: boolean;
}

async function timedChat(openai: OpenAI): Promise<Call> {
  const start = performance.now();
  const chat = openai.chat.completions.create({ model: 'quick/chat-model', messages: [{ role: 'user', content: randomUUID() }] });
  const [{ status }] = await Promise.allSettled([chat]);
  return { durationMs: performance.now() - start, succeeded: status === 'fulfilled' };
}

/** Chats through the balancer once a second, until `work` settles. */
export async function callsDuring(lab: Lab, work: Promise<unknown>): Promise<readonly Call[]> {
  const openai = new OpenAI({ ...lab.clientOptions('admin'), maxRetries: 0, timeout: 90_000 });
  const calls: Promise<Call>[] = [];
  const timer = setInterval(() => calls.push(timedChat(openai)), CALL_INTERVAL_MS);
  await Promise.allSettled([work]);
  clearInterval(timer);
  return Promise.all(calls);
}

/** Keeps the processors busy. The processes end by themselves after `limitMs`, in case this one is killed. */
export function startBusyProcesses(limitMs: number): Disposable {
  const program = `while (performance.now() < ${limitMs});`;
  const processes = Array.from({ length: BUSY_PROCESSES }, () => execa(process.execPath, ['-e', program], { reject: false }));
  return {
    [Symbol.dispose]() {
      for (const child of processes) child.kill();
    },
  };
}
