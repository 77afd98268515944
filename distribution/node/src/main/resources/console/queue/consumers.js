/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { age, count } from "../format.js";
import { html } from "../lib/preact.js";
import { badge } from "../parts/blocks.js";
import { CLIENT_COLUMNS } from "../parts/columns.js";
import { openDialog } from "../parts/dialog.js";
import { List, useList } from "../parts/list.js";
import { figures } from "../parts/table.js";

function askToClose(queueName, { consumerId, user, remoteAddress, held }) {
  openDialog({
    title: `Close the consumer of ${user} from ${remoteAddress}`,
    submit: "Close consumer",
    danger: true,
    body: html`<p>Its ${count(held, "unacknowledged message")} will be redelivered. Except for most AMQP consumers, this closes the client's whole connection. The client may reconnect.</p>`,
    perform: async () => {
      const { connectionClosed } = await call("CloseConsumer", { queueName, consumerId });
      return connectionClosed ? "Closed the consumer and its connection." : "Closed the consumer.";
    },
  });
}

function columns(queueName, nowMillis) {
  const waiting = (row) =>
    html`${row.stuck ? badge("stuck", "bad") : ""} ${age(row.unacknowledgedSinceMillis, nowMillis)}`;
  return [
    ...CLIENT_COLUMNS,
    { title: "Selector", cell: (row) => row.selector, look: "text" },
    figures("Unacknowledged", (row) => row.held),
    { title: "Oldest message ID", cell: (row) => row.oldestMsgId },
    { title: "Waiting", cell: (row) => row.oldestMsgId && waiting(row), look: "figure" },
    { title: "Since last ack", cell: (row) => age(row.lastAcknowledgedMillis, nowMillis), look: "figure" },
    {
      cell: (row) => row.consumerId && html`<button onClick=${() => askToClose(queueName, row)}>Close…</button>`,
      look: "buttons",
    },
  ];
}

export function Consumers({ queue: { queueName } }) {
  const query = useList("DescribeConsumers", { queueName });
  return html`<${List} title="Consumers" query=${query} list="consumerList" keyOf=${(row) => row.consumerId || `${row.user} ${row.remoteAddress}`}
    columns=${columns(queueName, query.data?.timeMillis)} empty="No consumers are connected." />`;
}
