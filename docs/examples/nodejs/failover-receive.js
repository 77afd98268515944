// Prints the messages of a queue. Usage: node failover-receive.js QUEUE HOST:PORT...
const connect = require('./failover-connect');

const [queue, ...nodes] = process.argv.slice(2);
const receiver = connect(nodes).open_receiver({ source: queue, autoaccept: false });
receiver.on('message', ({ message, delivery }) => {
  console.log(`Received: ${message.body}`);
  delivery.accept(); // If this is lost in a failover, the message arrives again.
});
