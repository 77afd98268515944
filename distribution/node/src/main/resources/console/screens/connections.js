/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { count } from "../format.js";
import { html } from "../lib/preact.js";
import { Heading } from "../parts/blocks.js";
import { CLIENT_COLUMNS } from "../parts/columns.js";
import { openDialog } from "../parts/dialog.js";
import { List, useList } from "../parts/list.js";
import { figures } from "../parts/table.js";
import { useRowRates } from "../rates.js";

function askToClose({ connectionId, user, remoteAddress, consumers }) {
  openDialog({
    title: `Close the connection of ${user} from ${remoteAddress}`,
    submit: "Close connection",
    danger: true,
    body: html`<p>Its open transactions will be rolled back, and the unacknowledged messages of its ${count(consumers, "consumer")} will be redelivered. The client may reconnect.</p>`,
    perform: () => call("CloseConnection", { connectionId }).then(() => "Closed the connection."),
  });
}

const columns = (rate) => [
  ...CLIENT_COLUMNS,
  { title: "TLS", cell: (row) => ["no", "yes"][row.tls] },
  figures("Sessions", (row) => row.sessions),
  figures("Producers", (row) => row.producers),
  figures("Consumers", (row) => row.consumers),
  figures("In/s", (row) => rate(row, "sentTotal")),
  figures("Out/s", (row) => rate(row, "deliveredTotal")),
  { cell: (row) => html`<button onClick=${() => askToClose(row)}>Close…</button>`, look: "buttons" },
];

export function Connections() {
  const query = useList("DescribeConnections");
  const rate = useRowRates(query.data, "connectionList", "connectionId");
  return html`
    <${Heading} title="Connections" about="Clients connected to any node of the cluster. HTTP API clients are not listed." />
    <${List} query=${query} list="connectionList" columns=${columns(rate)} keyOf=${(row) => row.connectionId}
      empty="No connections are visible to you." />`;
}
