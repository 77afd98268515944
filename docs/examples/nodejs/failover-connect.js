const rhea = require('rhea');

// Connects to one of the nodes (HOST:PORT). After a failure, rhea tries the next one and restores all links.
module.exports = function connect(nodes) {
  let attempt = 0;
  const connection = rhea.connect({
    connection_details() {
      const [host, port] = nodes[attempt++ % nodes.length].split(':');
      return { host, port: Number(port) };
    },
    max_reconnect_delay: 1000,
    idle_time_out: 3000, // Detects a node that no longer responds.
    username: process.env.QUORUMMQ_SECRET_ID,
    password: process.env.QUORUMMQ_SECRET_KEY,
  });
  connection.on('disconnected', ({ error }) => console.error(`Disconnected: ${error?.message ?? 'closed by the broker'}`));
  return connection;
};
