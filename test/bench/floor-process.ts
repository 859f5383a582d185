// A baseline for the minimum cost of a durable write. `node floor-process.ts PORT FILE` appends each request to the
// file, syncs it and replies in the Redis protocol. It handles one small request at a time.
import { fdatasyncSync, openSync, writeSync } from 'node:fs';
import { createServer } from 'node:net';

const [port, file = ''] = process.argv.slice(2);
const log = openSync(file, 'a');
const answer = Buffer.from('+OK\r\n');

createServer({ noDelay: true }, (socket) => {
  socket.on('error', () => socket.destroy());
  socket.on('data', (request: Buffer) => {
    writeSync(log, request);
    fdatasyncSync(log);
    socket.write(answer);
  });
}).listen(Number(port), '127.0.0.1');
