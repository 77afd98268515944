/* SPDX-License-Identifier: Apache-2.0 */

import { count, nameText } from "../format.js";
import { html } from "../lib/preact.js";
import { table } from "../parts/table.js";

/** @typedef {{ minMillis: number, maxMillis: number }} Span */

const DURATIONS = new Intl.DurationFormat("en", { style: "narrow" });

/** @param {number} millis */
function exact(millis) {
  const seconds = Math.floor(millis / 1000);
  const [days, hours, minutes] = [seconds / 86_400, (seconds / 3600) % 24, (seconds / 60) % 60].map(Math.floor);
  const milliseconds = seconds < 60 ? millis % 1000 : 0;
  return DURATIONS.format({ days, hours, minutes, seconds: seconds % 60, milliseconds }) || "0s";
}

/** @param {Span} span */
function spanText({ minMillis, maxMillis }) {
  return minMillis === maxMillis ? exact(minMillis) : `${exact(minMillis)} to ${exact(maxMillis)}`;
}

/** @type {Column<{ attempt: number, pause: Span, total: Span }>[]} */
const COLUMNS = [
  { title: "Attempt", cell: (row) => row.attempt },
  { title: "After the previous failure", cell: (row) => spanText(row.pause) },
  { title: "After the first failure", cell: (row) => spanText(row.total) },
];

/**
 * Shows when each attempt happens if every attempt fails at once.
 * @param {{ policy: RetryPolicy }} props
 */
export function RetrySchedule({ policy: { maxReceiveCount, deadLetterQueue, pauses = [] } }) {
  let total = { minMillis: 0, maxMillis: 0 };
  const rows = pauses.map((pause, n) => {
    total = { minMillis: total.minMillis + pause.minMillis, maxMillis: total.maxMillis + pause.maxMillis };
    return { attempt: n + 2, pause, total };
  });
  const isEndless = maxReceiveCount < 1 || !deadLetterQueue;
  const end = isEndless
    ? "A message that keeps failing is never dead-lettered."
    : `After ${count(maxReceiveCount, "failed attempt")}, a message moves to ${nameText(deadLetterQueue)}.`;
  const schedule = html`
    ${table(COLUMNS, rows)}
    <p class="muted">
      The times leave out how long each attempt takes. ${(isEndless || maxReceiveCount > rows.length + 1) && "Later attempts are not listed."}
    </p>`;
  return html`
    <p>${end} ${rows.length > 0 && total.maxMillis === 0 && "Each attempt follows the previous failure at once."}</p>
    ${total.maxMillis > 0 && schedule}`;
}
