/* SPDX-License-Identifier: Apache-2.0 */
// Sends and receives with rhea, as FailoverClients describes. The argument is HOST:PORT.
const rhea = require('rhea');

const [host, port] = process.argv[2].split(':');
const connection = rhea.connect({
  host,
  port: Number(port),
  username: process.env.QUORUMMQ_SECRET_ID,
  password: process.env.QUORUMMQ_SECRET_KEY,
});
connection.on('disconnected', ({ error }) => console.log(`error rhea ${error ?? 'disconnected'}`));

connection.open_receiver('rhea').on('message', ({ message }) => console.log(`received ${message.body}`));

const bodies = new WeakMap();
const senders = ['rhea', 'backlog'].map((queue) => connection.open_sender(queue));
for (const sender of senders) {
  sender.on('accepted', ({ delivery }) => console.log(`confirmed ${bodies.get(delivery)}`));
}

let number = 0;
setInterval(() => {
  const sender = senders[number % 2];
  if (sender.is_open() && sender.sendable()) {
    const body = `rhea ${number++}`;
    bodies.set(sender.send({ body, durable: true }), body);
  }
}, 100);

process.stdin.on('end', () => process.exit(0)).resume();
