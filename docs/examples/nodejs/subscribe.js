const rhea = require('rhea');

// The container id and the name of the receiver identify the subscription.
const connection = rhea.connect({
  container_id: 'nodejs-app',
  host: process.env.QUORUMMQ_HOST ?? '127.0.0.1',
  port: Number(process.env.QUORUMMQ_AMQP_PORT ?? 5672),
  username: process.env.QUORUMMQ_SECRET_ID,
  password: process.env.QUORUMMQ_SECRET_KEY,
});

const receiver = connection.open_receiver({
  name: 'all-news',
  source: { address: 'news', capabilities: ['topic'], durable: 2, expiry_policy: 'never' },
  autoaccept: false,
});
receiver.on('receiver_open', () => console.log('Subscribed'));
receiver.on('message', ({ message, delivery }) => {
  console.log(`Received: ${message.body}`);
  delivery.accept();
});
