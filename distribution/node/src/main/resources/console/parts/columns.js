/* SPDX-License-Identifier: Apache-2.0 */

import { age, backlog, time } from "../format.js";
import { badge } from "./blocks.js";
import { figures } from "./table.js";

/**
 * Columns shared by the queue and topic lists.
 * @template {Counts} Row
 * @param {number} nowMillis
 * @param {(row: Row, total: keyof Row) => number | null} rate
 * @param {keyof Row} incomingTotal
 * @returns {Column<Row>[]}
 */
export function countColumns(nowMillis, rate, incomingTotal, delayedTitle = "Delayed") {
  return [
    { title: "Messages", cell: backlog, look: "figure", sort: "messages" },
    figures("Leased", (row) => row.leased),
    figures(delayedTitle, (row) => row.delayed),
    { title: "Oldest", cell: (row) => age(row.oldestMillis, nowMillis), look: "figure", sort: "oldest" },
    figures("In/s", (row) => rate(row, incomingTotal)),
    figures("Out/s", (row) => rate(row, "acknowledgedTotal")),
    figures("Consumers", (row) => row.consumers, "consumers"),
    figures("Dead-lettered", (row) => row.deadLetteredTotal, "deadLettered"),
  ];
}

/**
 * Columns shared by the connection and consumer lists.
 * @type {Column<ClientRow>[]}
 */
export const CLIENT_COLUMNS = [
  { title: "User", cell: (row) => row.user, look: "name" },
  { title: "Protocol", cell: (row) => badge(row.protocol === "CMQ" ? "HTTP" : row.protocol) },
  { title: "Remote address", cell: (row) => row.remoteAddress },
  { title: "Client ID", cell: (row) => row.clientId, look: "text" },
  { title: "Since", cell: (row) => time(row.sinceMillis) },
];
