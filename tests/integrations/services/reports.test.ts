import { once } from 'node:events';
import { chmod, open, readdir, readFile, stat } from 'node:fs/promises';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { aWorkspace, inChildProcess, type Workspace } from '../../cli/command-line.js';
import { startTinyNode, type TinyNode, tinyClusterFile } from '../../cli/tiny-node.js';
import { certificateFor } from '../../support/certificates.js';
import { startForwardProxy } from '../../support/forward-proxy.js';

let workspace: Workspace;
let node: TinyNode;
beforeAll(async () => {
  workspace = await aWorkspace(inChildProcess);
  node = await startTinyNode();
});
afterAll(async () => {
  await node[Symbol.asyncDispose]();
  await workspace[Symbol.asyncDispose]();
});

test('reports, traces and S3 use the proxy variables, and S3 the AWS profile', async () => {
  const pems = certificateFor('service.test', 1);
  const requests: string[] = [];
  const server = createServer(pems, (request, response) => {
    requests.push(`${request.method} ${request.url} ${request.headers.authorization ?? ''}`.trim());
    request.resume().on('end', () => response.end());
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  // The proxy knows only this host, so a request to any other host never leaves this machine.
  await using proxy = await startForwardProxy({
    hosts: { 'service.test:443': z.object({ port: z.number() }).parse(server.address()).port },
  });
  await workspace.write('aisbf-check.yaml', tinyClusterFile([node]));
  await workspace.write('.aws/config', '[profile ops]\nregion = eu-north-1\nendpoint_url = https://service.test\n');
  await workspace.write('.aws/credentials', '[ops]\naws_access_key_id = KEY\naws_secret_access_key = SECRET\n');
  const ca = await workspace.write('ca.pem', pems.cert);
  const env = {
    HTTPS_PROXY: proxy.url,
    OTEL_EXPORTER_OTLP_ENDPOINT: 'https://service.test',
    AWS_PROFILE: 'ops',
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  const reports = ['--report', 'otlp,json=https://service.test/report'];
  const options = ['--check', 'node-health', '--record', 'run.ndjson', '--upload', 's3://records'];
  const { stderr } = await workspace.runWith({ ...env, NODE_EXTRA_CA_CERTS: ca }, 'nightly', ...options, ...reports);
  expect(requests.toSorted(), stderr).toEqual([
    'POST /v1/traces',
    expect.stringMatching(/^PUT \/records\/run\.ndjson.* Credential=KEY\/\d+\/eu-north-1\/s3\//),
    'PUT /report',
  ]);

  const tracesOnly = await workspace.runWith({ ...env, OTEL_EXPORTER_OTLP_CERTIFICATE: ca }, 'judge', 'run.ndjson', ...reports);
  expect(tracesOnly.stderr).toMatch(/Sent \d+ spans/);
  expect(tracesOnly.stderr).toMatch(/the certificate of service.test is not trusted .* NODE_EXTRA_CA_CERTS/);

  await using refusing = await startForwardProxy({ hosts: {}, refuses: 403 });
  const refused = await workspace.runWith({ ...env, HTTPS_PROXY: refusing.url }, 'nightly', ...options, ...reports);
  expect(refused.stderr.match(/denies access to service.test:443 \(HTTP 403\)\. Please check HTTPS_PROXY/g), refused.stderr).toHaveLength(
    3,
  );
});

test('a reader of the metrics file never sees a partial write', async () => {
  await workspace.write('aisbf-check.yaml', tinyClusterFile([node]));
  const file = join(workspace.folder, await workspace.write('textfile/aisbf.prom', 'earlier 1\n'));
  await chmod(file, 0o640);
  await using scrape = await open(file);
  await workspace.run('diagnose', '--check', 'node-health', '--report', `openmetrics=${file}`);
  expect(await scrape.readFile('utf8')).toBe('earlier 1\n');
  expect(await readFile(file, 'utf8')).toContain('aisbf_check_exit_code');
  expect([(await stat(file)).mode & 0o777, await readdir(join(workspace.folder, 'textfile'))]).toEqual([0o640, ['aisbf.prom']]);
});

test('fleet --proxy reaches nodes that only the proxy knows', async () => {
  await using proxy = await startForwardProxy({ hosts: { 'node.test:80': Number(new URL(node.url).port) } });
  await workspace.write('far.yaml', tinyClusterFile([node]).replace(node.url, 'http://node.test'));
  await workspace.write('fleet.yaml', 'clusters: [far.yaml]\n');
  expect(await workspace.run('fleet', 'fleet.yaml', '--check', 'node-health', '--proxy', proxy.url)).toMatchObject({ exitCode: 0 });
  expect(proxy.requests).toContain('GET http://node.test/health');
});
