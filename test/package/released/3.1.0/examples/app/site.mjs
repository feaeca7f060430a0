// Serves index.html and the browser build of the client, and prints its URL. Your dev server or bundler does this job.

import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const page = readFileSync(new URL('index.html', import.meta.url));
const client = readFileSync(
  new URL('dist/browser/client.js', import.meta.resolve('tabkeeper/package.json')),
);

const server = createServer(({ url }, response) => {
  const [type, body] = url === '/client.js' ? ['text/javascript', client] : ['text/html', page];
  response.writeHead(200, { 'Content-Type': type }).end(body);
});
server.listen(0, '127.0.0.1', () => console.log(`http://127.0.0.1:${server.address().port}`));
