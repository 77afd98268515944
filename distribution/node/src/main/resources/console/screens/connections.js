/* SPDX-License-Identifier: Apache-2.0 */

import { may } from "../api.js";
import { count } from "../format.js";
import { html } from "../lib/preact.js";
import { Heading, opener } from "../parts/blocks.js";
import { CLIENT_COLUMNS } from "../parts/columns.js";
import { openDialog } from "../parts/dialog.js";
import { list, useList } from "../parts/list.js";
import { actions, figures, table } from "../parts/table.js";
import { useRowRates } from "../rates.js";

/** @param {ConnectionRow} connection */
function askToClose({ connectionId, user, remoteAddress, consumers }) {
  openDialog({
    title: `Close the connection of ${user} from ${remoteAddress}`,
    submit: "Close connection",
    danger: true,
    body: html`<p>Its open transactions will be rolled back, and the unacknowledged messages of its ${count(consumers, "consumer")} will be redelivered. The client may reconnect.</p>`,
    perform: ({ call }) => call("CloseConnection", { connectionId }).then(() => "Closed the connection."),
  });
}

/**
 * Lists the connections of all users, or of one.
 * @param {{ title?: string, user?: string, prefix?: string }} props
 */
export function ConnectionList({ title, user, prefix }) {
  const query = useList("DescribeConnections", { user }, prefix);
  const keyOf = (/** @type {ConnectionRow} */ row) => row.connectionId;
  const rate = useRowRates(query.data, query.data?.connectionList, keyOf);
  /** @type {Column<ConnectionRow>[]} */
  const columns = [
    ...CLIENT_COLUMNS,
    { title: "TLS", cell: (row) => ["no", "yes"][row.tls] },
    figures("Sessions", (row) => row.sessions),
    figures("Producers", (row) => row.producers),
    figures("Consumers", (row) => row.consumers),
    figures("In/s", (row) => rate(row, "sentTotal")),
    figures("Out/s", (row) => rate(row, "deliveredTotal")),
    actions((row) => may(row, "manage") && opener("Close", () => askToClose(row))),
  ];
  const empty = "No connections are visible to you.";
  return list(query, ({ connectionList }) => table(columns, connectionList, { keyOf, empty }), { title, prefix });
}

export function Connections() {
  return html`
    <${Heading} title="Connections" about="Clients connected to any node of the cluster. HTTP API clients are not listed." />
    <${ConnectionList} />`;
}
