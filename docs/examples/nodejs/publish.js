const rhea = require('rhea');

const connection = rhea.connect({
  host: process.env.QUORUMMQ_HOST ?? '127.0.0.1',
  port: Number(process.env.QUORUMMQ_AMQP_PORT ?? 5672),
  username: process.env.QUORUMMQ_SECRET_ID,
  password: process.env.QUORUMMQ_SECRET_KEY,
  reconnect: false,
});
connection.on('disconnected', ({ error }) => fail(`Disconnected: ${error?.message ?? 'closed by the broker'}`));

const sender = connection.open_sender({ target: { address: 'news', capabilities: ['topic'] } });
sender.once('sendable', () => sender.send({ body: 'News from Node.js', durable: true }));
sender.on('rejected', ({ delivery }) => fail(`Rejected: ${delivery.remote_state.error?.description}`));
sender.on('accepted', () => {
  console.log('Published: News from Node.js');
  connection.close();
});

function fail(reason) {
  console.error(reason);
  process.exit(1);
}
