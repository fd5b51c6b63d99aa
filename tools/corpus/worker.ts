import { parentPort } from 'node:worker_threads';
import { judgeText } from './judge-text.js';
import type { StoredRecord } from './stored.js';

/** This worker thread diagnoses each run record that it receives, and sends the result back. */
parentPort?.on('message', ({ text, faults, wanted }: StoredRecord) => parentPort?.postMessage(judgeText(text, faults, wanted)));
