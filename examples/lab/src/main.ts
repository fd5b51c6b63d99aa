import { startServer } from './server.js';

// Without options, the package openai reads OPENAI_BASE_URL and OPENAI_API_KEY.
const { url } = await startServer({});
process.stdout.write(`${url}\n`);
