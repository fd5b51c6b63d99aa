import { randomUUID } from 'node:crypto';
import { execa } from 'execa';
import OpenAI from 'openai';
import type { Lab } from '../../packages/lab/src/lab.js';

const BUSY_PROCESSES = 4;

export interface Call {
  readonly durationMs: number;
  readonly succeeded: boolean;
}

async function timedChat(openai: OpenAI, model: string): Promise<Call> {
  const start = performance.now();
  const chat = openai.chat.completions.create({ model, messages: [{ role: 'user', content: randomUUID() }] });
  const [{ status }] = await Promise.allSettled([chat]);
  return { durationMs: performance.now() - start, succeeded: status === 'fulfilled' };
}

/** What an application calls, and how long it waits between two calls. */
export interface Traffic {
  readonly model: string;
  gapMs(): number;
}

/** Chats through the balancer until `work` settles. */
export async function callsDuring(lab: Lab, { model, gapMs }: Traffic, work: Promise<unknown>): Promise<readonly Call[]> {
  const openai = new OpenAI({ ...lab.clientOptions('admin'), maxRetries: 0, timeout: 90_000 });
  const calls: Promise<Call>[] = [];
  const call = (): void => {
    calls.push(timedChat(openai, model));
    timer = setTimeout(call, gapMs());
  };
  let timer = setTimeout(call, gapMs());
  await Promise.allSettled([work]);
  clearTimeout(timer);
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
