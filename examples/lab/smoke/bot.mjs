// The gate runs these tests against each node. The package openai reads the address and the token from the environment.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createBot } from '../src/bot.ts';

const bot = createBot({});

test('the bot knows the return policy', async () => assert.match(await bot.ask('How long can I return a bike?'), /30 days/));

test('the bot looks up an order', async () => assert.match(await bot.ask('Where is order 4711?'), /Tuesday/));

test('the bot greets in a stream', async () => assert.match(await bot.greet(), /Welcome/));
