const rhea = require('rhea');

const connection = rhea.connect({
  host: process.env.QUORUMMQ_HOST ?? '127.0.0.1',
  port: Number(process.env.QUORUMMQ_AMQP_PORT ?? 5672),
  username: process.env.QUORUMMQ_SECRET_ID,
  password: process.env.QUORUMMQ_SECRET_KEY,
  reconnect: false,
});
connection.on('disconnected', ({ error }) => fail(`Disconnected: ${error?.message ?? 'closed by the broker'}`));

const sender = connection.open_sender('orders');
sender.once('sendable', () => sender.send({ body: 'Hello from Node.js', durable: true }));
sender.on('rejected', ({ delivery }) => fail(`Rejected: ${delivery.remote_state.error?.description}`));
sender.on('accepted', receiveOne); // The message is stored.

function receiveOne() {
  const receiver = connection.open_receiver({ source: 'orders', credit_window: 0, autoaccept: false });
  receiver.add_credit(1);
  receiver.on('message', ({ message, delivery }) => {
    console.log(`Received: ${message.body}`);
    delivery.accept(); // Without this, the message is redelivered.
    connection.close();
  });
}

function fail(reason) {
  console.error(reason);
  process.exit(1);
}
