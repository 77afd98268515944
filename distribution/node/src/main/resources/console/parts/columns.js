/* SPDX-License-Identifier: Apache-2.0 */

import { age, time } from "../format.js";
import { badge } from "./blocks.js";
import { figures } from "./table.js";

/** Of a list of queues or topics. */
export function countColumns(nowMillis, rate, incomingTotal) {
  return [
    figures("Messages", (row) => row.messages, "messages"),
    figures("Leased", (row) => row.leased),
    figures("Delayed", (row) => row.delayed),
    { title: "Oldest", cell: (row) => age(row.oldestMillis, nowMillis), look: "figure", sort: "oldest" },
    figures("In/s", (row) => rate(row, incomingTotal)),
    figures("Out/s", (row) => rate(row, "acknowledgedTotal")),
    figures("Consumers", (row) => row.consumers, "consumers"),
    figures("Dead-lettered", (row) => row.deadLetteredTotal, "deadLettered"),
  ];
}

/** Of a list of connections or consumers. */
export const CLIENT_COLUMNS = [
  { title: "User", cell: (row) => row.user, look: "name" },
  { title: "Protocol", cell: (row) => badge(row.protocol) },
  { title: "From", cell: (row) => row.remoteAddress },
  { title: "Client id", cell: (row) => row.clientId, look: "text" },
  { title: "Since", cell: (row) => time(row.sinceMillis) },
];
