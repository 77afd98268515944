// Sends each line of the standard input. Usage: node failover-send.js QUEUE HOST:PORT...
const { randomUUID } = require('node:crypto');
const readline = require('node:readline');
const connect = require('./failover-connect');

const [queue, ...nodes] = process.argv.slice(2);
const connection = connect(nodes);
const sender = connection.open_sender(queue);

const waiting = []; // Messages to send, oldest first.
const unconfirmed = new Map(); // Messages that were sent on this connection, by delivery.
let inputEnded = false;

function sendWaiting() {
  while (waiting.length > 0 && sender.is_open() && sender.sendable()) {
    const message = waiting.shift();
    unconfirmed.set(sender.send(message), message);
  }
  if (inputEnded && waiting.length === 0 && unconfirmed.size === 0) {
    process.exit(0);
  }
}

sender.on('sendable', sendWaiting);
sender.on('accepted', ({ delivery }) => {
  console.log(`Confirmed: ${unconfirmed.get(delivery).body}`);
  unconfirmed.delete(delivery);
  sendWaiting();
});
sender.on('rejected', ({ delivery }) => {
  console.error(`Rejected: ${delivery.remote_state.error?.description}`);
  process.exit(1);
});
// rhea restores the sender, but does not repeat unconfirmed sends.
connection.on('disconnected', () => {
  waiting.unshift(...unconfirmed.values());
  unconfirmed.clear();
});

const input = readline.createInterface({ input: process.stdin });
input.on('line', (body) => {
  // Every attempt has the same id, so the broker stores the message only once.
  waiting.push({ body, durable: true, application_properties: { _AMQ_DUPL_ID: randomUUID() } });
  sendWaiting();
});
input.on('close', () => {
  inputEnded = true;
  sendWaiting();
});
