/* SPDX-License-Identifier: Apache-2.0 */

import { may } from "../api.js";
import { age, count, nameText } from "../format.js";
import { html } from "../lib/preact.js";
import { badge, opener } from "../parts/blocks.js";
import { CLIENT_COLUMNS } from "../parts/columns.js";
import { openDialog } from "../parts/dialog.js";
import { list, useList } from "../parts/list.js";
import { actions, figures, table } from "../parts/table.js";
import { link } from "../route.js";

/**
 * @param {string} queueName
 * @param {ConsumerRow} consumer
 */
function askToClose(queueName, { consumerId, user, remoteAddress, held }) {
  openDialog({
    title: `Close the consumer of ${user} from ${remoteAddress}`,
    submit: "Close consumer",
    danger: true,
    body: html`<p>It holds ${count(held, "unacknowledged message")} of ${nameText(queueName)}. Those that were not purged will be redelivered. Except for most AMQP consumers, this closes the client's whole connection. The client may reconnect.</p>`,
    perform: async ({ call }) => {
      const { connectionClosed } = await call("CloseConsumer", { queueName, consumerId });
      return connectionClosed ? "Closed the consumer and its connection." : "Closed the consumer.";
    },
  });
}

/**
 * @param {QueueRow} queue
 * @param {number} nowMillis
 * @returns {Column<ConsumerRow>[]}
 */
function columns(queue, nowMillis) {
  /** @param {ConsumerRow} row */
  const waiting = (row) =>
    html`${row.stuck ? badge("stuck", "bad") : ""} ${age(row.unacknowledgedSinceMillis, nowMillis)}`;
  /** @param {string} message */
  const open = (message) =>
    html`<a href=${link("queue", { name: queue.queueName, tab: "messages", message })}>${message}</a>`;
  return [
    ...CLIENT_COLUMNS,
    { title: "Selector", cell: (row) => row.selector, look: "text" },
    figures("Unacknowledged", (row) => row.held),
    { title: "Oldest message ID", cell: ({ oldestMsgId: id }) => (id && may(queue, "browse") ? open(id) : id) },
    { title: "Waiting", cell: (row) => row.oldestMsgId && waiting(row), look: "figure" },
    { title: "Since last ack", cell: (row) => age(row.lastAcknowledgedMillis, nowMillis), look: "figure" },
    actions((row) => row.consumerId && may(row, "manage") && opener("Close", () => askToClose(queue.queueName, row))),
  ];
}

/** @param {{ queue: QueueRow }} props */
export function Consumers({ queue }) {
  return list(
    useList("DescribeConsumers", { queueName: queue.queueName }),
    ({ consumerList, timeMillis }) =>
      table(columns(queue, timeMillis), consumerList, {
        keyOf: (row) => row.consumerId || `${row.user} ${row.remoteAddress}`,
        empty: "No consumers are connected.",
      }),
    { title: "Consumers" },
  );
}
