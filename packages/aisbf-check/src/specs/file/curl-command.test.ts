// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the variable syntax of the shell

import { expect, test } from 'vitest';
import { holdsCurlCommand, readCurlCommand } from './curl-command.js';
import { CommandError } from './shell-word.js';

const PATH = '/api/v1/chat/completions';
const BODY = { model: 'a/b', messages: [{ role: 'user', content: 'It\'s $5, "or" `so`!\nC:\\x' }] };
const JSON_TEXT = JSON.stringify(BODY);
const SINGLE = `'${JSON_TEXT.replaceAll("'", "'\\''")}'`;
const DOUBLE = `"${JSON_TEXT.replace(/["$`\\]/g, '\\$&')}"`;
const ANSI = `$'${JSON_TEXT.replace(/['\\]/g, '\\$&').replace('!', '\\u0021')}'`;
const PYTHON = `'{'model': 'a/b', 'messages': [{'role': 'user', 'content': 'Where is it?'}], 'stream': False}'`;
const TYPE = "-H 'Content-Type: application/json'";

function read(text: string) {
  expect(holdsCurlCommand(text)).toBe(true);
  const { path, headers, body } = readCurlCommand(text);
  return { path: path.text, headers, body: JSON.parse(body.text) };
}

test.each([
  ['a terminal', `curl -sS -X POST https://ai.example.com${PATH} -H "Authorization: Bearer sk-1" ${TYPE} -d ${SINGLE}`],
  [
    'a browser',
    `curl 'https://ai.example.com${PATH}' \\\n  ${TYPE} \\\n  -b 'session=1' \\\n  -H 'x-api-key: 1' \\\n  --data-raw ${ANSI} \\\n  --compressed`,
  ],
  ['a loop', `for node in $NODES; do\n  curl -sS -o /dev/null -w "$node %{http_code}\\n" "$node${PATH}" \\\n ${TYPE} -d ${DOUBLE}\ndone`],
  [
    'a ticket',
    `When I run curl it fails:\n\`\`\`\nme@host:~$ curl <HOST>${PATH} \\ \n> -H "$AUTH" ${TYPE} -d${SINGLE} 2>&1 | jq .\n{"detail": "it's wrong"}\n\`\`\``,
  ],
  [
    'options in other forms',
    `curl --location --retry-delay 2 --cacert a/b.pem --url=\${URL:-http://a}${PATH}?key=1 -sSu a:b --json ${SINGLE} # 500`,
  ],
  ['variables', `export BASE="http://a/api/v1"\nBODY=${SINGLE}\ncurl -H "X-Forwarded-For: $IP" ${TYPE} $BASE/chat/completions -d "$BODY"`],
  ['a here-document', `curl localhost:17765${PATH} ${TYPE} --data-binary @- <<'EOF' | jq\n${JSON_TEXT}\nEOF`],
  ['a prompt of Windows', `C:\\Users\\shop>curl http://a${PATH} ${TYPE} -d ${DOUBLE}`],
  ['inline code', `Try \`curl http://a${PATH} ${TYPE} -d ${SINGLE}\` twice.`],
])('reads a command from %s', (_, text) => {
  expect(read(text)).toEqual({ path: PATH, headers: { 'content-type': 'application/json' }, body: BODY });
});

test.each([
  ['$API_USER', '{{username}}'],
  ['<name>', '{{username}}'],
  ['YOUR_USERNAME', '{{username}}'],
  ['alice', 'alice'],
])('the user %s in a path becomes %s', (written, user) => {
  expect(read(`curl "$URL/api/u/${written}/chat/completions?a=1&api_key=2" -d '{}'`).path).toBe(`/api/u/${user}/chat/completions?a=1`);
});

test("keeps other headers, and curl's own content type", () => {
  expect(read(`curl http://a${PATH} -A bot/1 -H 'X-Tenant: shop' -H 'Host: a' -d '{}'`).headers).toEqual({
    'content-type': 'application/x-www-form-urlencoded',
    'user-agent': 'bot/1',
    'x-tenant': 'shop',
  });
});

test.each([
  [`curl http://a${PATH} \\\n -d '{"a": 1}`, 2, 'this quote is never closed'],
  [`curl http://a${PATH}\n -d '{}'`, 1, 'each line but the last must end with a backslash'],
  [`curl http://a${PATH} \\\n -d @/etc/hostname`, 2, 'the body is in another file'],
  [`curl http://a${PATH} \\\n -H "X-Tenant: $TENANT" -d '{}'`, 2, '$TENANT has no value'],
  [`curl http://a${PATH} \\\n -H "X-Id: $(date +%s)" -d '{}'`, 2, 'no shell runs this command'],
  [`curl http://a${PATH} \\\n -d ‘{}’`, 2, 'an editor has changed a quote'],
  [`curl ^"http://a${PATH}^" ^\n -d ^"{}^"`, 1, 'written for Windows'],
  [`curl http://a${PATH} -d '{}'\ncurl http://b${PATH} -d '{}'`, 2, 'a second curl command'],
  ['curl $BASE/chat/completions -d {}', 1, 'a part of the path is in $BASE'],
  ['curl "$URL" -d {}', 1, 'no address with a path'],
  ['curl "$node/api/u/$USER/models"', 1, 'write request: GET /api/u/{{username}}/models'],
  ['curl http://a/dashboard/api/rotation -d {}', 1, 'this is no chat'],
  ...['/api/v1', '/api/u/shop', '/api/rotations'].map((base): [string, number, string] => [
    `curl http://a${base} -d ${SINGLE}`,
    1,
    `in place of ${base}/chat/completions; keep only its body`,
  ]),
  [`curl http://a/ -d ${SINGLE}`, 1, `in place of ${PATH}`],
  [`Request Sent:\ncurl -X POST \\\nhttp://a/api/v1/ \\\n-d ${PYTHON}`, 3, 'keep only its body, and write it as JSON'],
  [`curl http://a${PATH} \\\n -d ${PYTHON}`, 2, 'write it as JSON'],
  ...['/api/v1/messages', '/api/chat', '/api/v1/chat/completion'].map((path): [string, number, string] => [
    `curl http://a${path} -d ${SINGLE}`,
    1,
    `write request: POST ${path}`,
  ]),
  [`curl http://a/api/v1/ -d '{"input": "a"}'`, 1, 'this is no chat'],
])('says where it cannot read %j', (text, line, message) => {
  const error = (() => {
    try {
      return readCurlCommand(text);
    } catch (thrown) {
      return thrown;
    }
  })();
  expect(error).toMatchObject({ message: expect.stringContaining(message) });
  expect(error instanceof CommandError && text.slice(0, error.offset).split('\n')).toHaveLength(line);
});

const ADDRESS = `https://a.example${PATH}`;
const REST = `${TYPE} -d ${SINGLE}`;
const GOOD = `curl ${ADDRESS} ${REST}`;

test.each([
  `{code:bash}\n${GOOD}\n{code}`,
  `See {code}${GOOD}{code} and more`,
  `{noformat}URL=${ADDRESS}\ncurl ${REST} $URL{noformat}`,
  `{{${GOOD}}}`,
  `{code}\ncurl ${ADDRESS} ${TYPE} -d @- <<'END'\n${JSON_TEXT}\nEND{code}`,
  `\`\`\`curl <${ADDRESS}> ${REST}\`\`\``,
  `curl "<${ADDRESS}|a.example/api/v1/…>" ${REST}`,
  `URL=<https://a.example|a.example>\ncurl $URL${PATH} ${REST}`,
  `curl [${ADDRESS}] ${REST}`,
  `curl [${ADDRESS}](${ADDRESS}) ${REST}`,
  `curl --location -g --request POST '${ADDRESS}' \\\n--header 'Authorization: ••••••' \\\n--header 'Cookie: session=1' \\\n${REST}`,
  `${GOOD} -H 'authority: a.example' -H 'Connection: keep-alive' -H 'x-csrf-token: 1' -b '_ga=1' --compressed --insecure ;`,
  `${GOOD} -H 'Authorization: Bearer 1' -H 'x-api-key: 1' \\\n > out.json && echo ok\n- curl -v shows nothing`,
  `${GOOD} | jq \\\n -r .`,
  `${GOOD} --http1.1`,
  `# ${GOOD}\nPOST ${PATH} 500`,
  ...['', 'Bearer', 'Bearer ***', 'Bearer <token>', '[REDACTED]', 'xxxx', '$AUTH'].map((value) => `${GOOD} -H "Authorization: ${value}"`),
])('reads %j without a warning', (text) => {
  expect(read(text)).toEqual({ path: PATH, headers: { 'content-type': 'application/json' }, body: BODY });
  expect(readCurlCommand(text).warnings).toEqual([]);
});

test.each([
  ...[
    ["-H 'X-Api-Key: hush'", 'the header x-api-key, and return 401'],
    ["-H 'hush-token: hush'", 'this header, and return 401'],
    ['-u me:hush', 'password, and return 401'],
    ['-b token=hush', 'cookie, and return 401'],
    ...['hush', 'bearer hush', 'Bearer: hush', 'Basic hush', '$TOKEN'].map((value) => [`-H "Authorization: ${value}"`, 'return 401']),
    ["-H 'Authorization: Bearer  hush'", 'return 403'],
    ["-H 'X-Session-Id: hush'", 'does not send the header x-session-id'],
    ...['Autorization: Bearer hush', 'Athorisation: hush', 'Autorization: Bearer $TOKEN', 'X-Login: bearer hush', 'Bearer: hush'].map(
      (header) => [`-H "${header}"`, 'this header, and return 401'],
    ),
    ["-H 'Authorization: Bearer hush' -H 'X-Login: Bearer hush'", 'does not send this header'],
    ["-H 'Authorization: Bearer 1' -H 'Autorization: Bearer hush'", 'does not send this header'],
    ["-H 'Host: hush.example'", 'does not send this header'],
    ['-sG', 'ignores -G'],
    ['--http2', 'ignores --http2'],
    ['--hush', 'ignores this option'],
    ['\\ -H X-A:hush', 'ignores this word'],
    ['hush', 'ignores this word'],
    ['&& wget hush', 'the rest of this line'],
  ].map(([words, message = '']) => [`${GOOD} \\\n ${words}`, message]),
  [`curl ${REST} \\\n ${ADDRESS}?api_key=hush`, 'the query parameter api_key, and return 401'],
  [`curl ${ADDRESS} \\\n -d ${SINGLE}`, 'return 500; send "Content-Type: application/json"'],
  [`${GOOD}\n -H 'X-A: hush'`, 'ends before this option'],
  [`me:~$ ${GOOD}\nme:~$ ${GOOD}`, 'second curl command'],
  [`# ${GOOD}\nPOST ${ADDRESS}\n\n{}`, 'the curl command in the comment'],
])('warns of line 2 in %j, and quotes no value', (text = '', message = '') => {
  const { warnings, headers } = readCurlCommand(text);
  expect(warnings).toMatchObject([{ message: expect.stringContaining(message) }]);
  expect(text.slice(0, warnings[0]?.offset).split('\n')).toHaveLength(2);
  expect(JSON.stringify([warnings, headers])).not.toContain('hush');
});

test.each([
  ['an unclosed here-document', `curl ${ADDRESS} -d @- <<END${'\n'.repeat(1e6)}`, 'no closed here-document'],
  ['a doubled variable', `A=ab\n${'A=$A$A\n'.repeat(40)}${GOOD}`, 'too large'],
  ['a variable that is used too often', `A=${'a'.repeat(1e5)}\n${GOOD} "${'$A'.repeat(1e5)}"`, 'too large'],
  ['countless words', GOOD + ' -s'.repeat(1e6), 'more than 10000 words'],
  ['countless options in one word', `${GOOD} -${'s'.repeat(1e6)}`, 'too many options'],
])('refuses %s', (_, text, message) => {
  expect(() => readCurlCommand(text)).toThrow(message);
});

test('a JSON body that quotes a command is no command', () => {
  expect(holdsCurlCommand('{"messages": [{"content": "Why does curl -v fail?"}]}')).toBe(false);
});

test('reads a body of 4 MB', () => {
  const content = 'a "b" '.repeat(400_000);
  expect(read(`curl http://a${PATH} -d "${JSON.stringify({ content }).replace(/["\\]/g, '\\$&')}"`).body.content).toBe(content);
});

test.each([
  ['x-note', 'Bearer of bad news'],
  ['x-scheme', 'Bearer'],
  ['organization', 'shop'],
])('sends the header %s: %s as it is written', (name, value) => {
  expect(readCurlCommand(`${GOOD} -H '${name}: ${value}'`)).toMatchObject({ headers: { [name]: value }, warnings: [] });
});

test("sends a gateway's bearer token that stands beside the ticket's own", () => {
  const command = readCurlCommand(`${GOOD} -H 'Authorization: Bearer 1' -H 'X-Gateway: Bearer 2'`);
  expect(command).toMatchObject({ headers: { 'x-gateway': 'Bearer 2' }, warnings: [] });
});
